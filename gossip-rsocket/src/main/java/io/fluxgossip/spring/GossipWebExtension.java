package io.fluxgossip.spring;

import io.fluxgossip.model.Scope;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import reactor.core.publisher.Mono;

/** Adds the reason of a refused request to its HTTP response. */
@EndpointWebExtension(endpoint = GossipEndpoint.class)
final class GossipWebExtension {

    private final GossipEndpoint endpoint;

    GossipWebExtension(GossipEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** See {@link GossipEndpoint#switchMode}. */
    @WriteOperation
    Mono<WebEndpointResponse<Map<String, String>>> switchMode(
            @Selector String topic, String mode, @Nullable Duration interval, @Nullable Scope scope) {
        return endpoint.switchMode(topic, mode, interval, scope)
                .map(WebEndpointResponse::new)
                .onErrorResume(
                        InvalidEndpointRequestException.class,
                        refused -> Mono.just(new WebEndpointResponse<>(
                                Map.of("error", String.valueOf(refused.getReason())),
                                WebEndpointResponse.STATUS_BAD_REQUEST)));
    }
}
