// src/main/java/shop/Gateway.java
package shop;

import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

@Configuration
class Clients {

    @Bean
    @LoadBalanced
    WebClient.Builder balancedClient() {
        return WebClient.builder();
    }
}

@RestController
record Gateway(@LoadBalanced WebClient.Builder client, ReactiveDiscoveryClient discovery) {

    @GetMapping("/gateway/articles")
    Mono<String> articles() {
        return client.build().get().uri("http://shop/articles").retrieve().bodyToMono(String.class);
    }

    @GetMapping("/gateway/instances")
    Mono<Long> instances() {
        return discovery.getInstances("shop").count();
    }
}
