package io.fluxgossip.shop;

import java.time.Duration;
import org.springframework.http.codec.ServerSentEvent;
import reactor.core.publisher.Flux;

/** Keeps proxies from closing a quiet stream of server-sent events. */
final class Heartbeat {

    private Heartbeat() {}

    /** Adds a comment every 15 s. The comments end with the data, so that the response does not delay a shutdown. */
    static <T> Flux<ServerSentEvent<T>> around(Flux<T> data) {
        Flux<ServerSentEvent<T>> beats = Flux.interval(Duration.ofSeconds(15))
                .onBackpressureDrop()
                .map(tick -> ServerSentEvent.<T>builder().comment("").build());
        return data.map(element -> ServerSentEvent.builder(element).build())
                .publish(events -> Flux.merge(1, events, beats.takeUntilOther(events.then())), 1);
    }
}
