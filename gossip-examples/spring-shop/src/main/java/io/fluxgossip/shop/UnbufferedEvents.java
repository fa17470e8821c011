package io.fluxgossip.shop;

import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/** Tells an nginx in front of the shop to pass server-sent events on at once. It would wait for a full buffer. */
@Component
class UnbufferedEvents implements WebFilter {

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        exchange.getResponse()
                .beforeCommit(() ->
                        Mono.fromRunnable(() -> mark(exchange.getResponse().getHeaders())));
        return chain.filter(exchange);
    }

    private static void mark(HttpHeaders headers) {
        if (MediaType.TEXT_EVENT_STREAM.isCompatibleWith(headers.getContentType())) {
            headers.set("X-Accel-Buffering", "no");
        }
    }
}
