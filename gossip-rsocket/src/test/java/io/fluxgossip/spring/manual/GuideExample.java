package io.fluxgossip.spring.manual;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The Spring Boot example from the documentation. {@link GuideExampleTest} runs it and compares the two. */
public interface GuideExample {

    // docs begin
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
    // docs end
}
