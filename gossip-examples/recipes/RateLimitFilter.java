// src/main/java/shop/RateLimitFilter.java
package shop;

import io.fluxgossip.GossipNode;
import java.time.Duration;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.cors.reactive.CorsUtils;
import org.springframework.web.server.*;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Component
class RateLimitFilter implements WebFilter {
    private final RateLimit limit;

    RateLimitFilter(GossipNode node) {
        limit = new RateLimit(node, "requests", 5, Duration.ofMinutes(1), Schedulers.parallel());
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        var request = exchange.getRequest();
        if (request.getRemoteAddress() == null // As in a test without a server.
                || CorsUtils.isPreFlightRequest(request)
                || request.getPath().value().startsWith("/actuator/")) {
            return chain.filter(exchange);
        }
        return limit.mayPass(request.getRemoteAddress().getHostString())
                .onErrorReturn(true) // A request that cannot be counted passes.
                .flatMap(mayPass -> mayPass
                        ? chain.filter(exchange)
                        : Mono.error(new ResponseStatusException(HttpStatus.TOO_MANY_REQUESTS)));
    }
}
