package io.fluxgossip.rsocket.examination;

import io.fluxgossip.model.Address;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.tcp.TcpClient;

/**
 * Finds out what kind of server listens at an address that does not answer like a node. It sends an HTTP request, which
 * most servers answer in some way.
 */
final class ServerProbe {

    private static final String REQUEST = "GET / HTTP/1.0\r\n\r\n";

    private ServerProbe() {}

    /**
     * Connects without TLS, and emits the first line of the response; an empty string if none arrives in time. Fails if
     * no connection can be opened.
     */
    static Mono<String> firstLineFrom(Address address, Duration timeout) {
        return TcpClient.newConnection()
                .host(address.host())
                .port(address.port())
                .connect()
                .timeout(timeout)
                .flatMap(socket -> answer(socket, timeout).doFinally(end -> socket.dispose()));
    }

    private static Mono<String> answer(Connection socket, Duration timeout) {
        return socket.outbound()
                .sendString(Mono.just(REQUEST))
                .then()
                .thenMany(socket.inbound().receive().asString(StandardCharsets.ISO_8859_1))
                .next()
                .timeout(timeout)
                .onErrorComplete()
                .defaultIfEmpty("")
                .map(response -> response.lines().findFirst().orElse(""));
    }

    /** Whether a response is readable text. Responses of TLS and of this protocol begin with a control character. */
    static boolean isText(String response) {
        return !response.isEmpty() && !Character.isISOControl(response.charAt(0));
    }
}
