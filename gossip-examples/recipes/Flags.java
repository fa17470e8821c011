// src/main/java/shop/Flags.java
package shop;

import dev.openfeature.sdk.OpenFeatureAPI;
import io.fluxgossip.*;
import io.fluxgossip.model.*;
import java.time.Duration;
import java.util.Map;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.bind.annotation.*;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The topics of this application. */
@Configuration
class Topics {

    @Bean
    TopicSpec<String, String> flags() {
        return TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    }
}

/** Sets flags, and streams each as it changes. */
@RestController
class FlagsController {

    private final Topic<String, String> flags;

    FlagsController(Topic<String, String> flags) {
        this.flags = flags;
    }

    @PutMapping("/flags/{name}/{value}")
    Mono<Void> set(@PathVariable String name, @PathVariable String value) {
        return flags.put(name, value).then();
    }

    @GetMapping(path = "/flags/{name}", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<String> watch(@PathVariable String name, ServerHttpResponse response) {
        response.getHeaders().set("X-Accel-Buffering", "no");
        return flags.view().value(name).map(value -> value.orElse("off"));
    }
}

@RestController
record RolloutController(Topic<String, String> flags) {

    @GetMapping("/banner")
    String banner() {
        boolean isSale = OpenFeatureAPI.getInstance().getClient().getBooleanValue("sale", false);
        return isSale ? "Half price!" : "Welcome!";
    }

    @GetMapping(path = "/rollout", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<Map<String, String>> everywhere(ServerHttpResponse response) {
        response.getHeaders().set("X-Accel-Buffering", "no");
        return flags.convergedView(Ack.holders().orAlone()).states();
    }

    @PutMapping("/rollout/slow/{isSlow}")
    Mono<Void> setSlow(@PathVariable boolean isSlow) {
        return flags.switchTo(isSlow ? Mode.async(Duration.ofSeconds(3)) : Mode.sync(), Scope.CLUSTER).then();
    }
}
