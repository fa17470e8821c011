package io.fluxgossip.rsocket;

import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.rsocket.encryption.HandshakeTimeout;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Resolves a host name and connects to its addresses. The addresses are tried in order, each with an equal share of the
 * time limit, so one that does not answer leaves time for the others.
 */
final class HostAddresses {

    /** Matches the English text of ECONNREFUSED, or its number on Linux, which Netty's native transport adds. */
    private static final Pattern REFUSED = Pattern.compile("(?i)connection refused|error\\(-111\\)");

    private static final int PROBE_TIMEOUT_MILLIS = 5_000;

    /** The text of ECONNREFUSED in the language of this process. The JDK reveals no error number. */
    private static final Mono<String> LOCAL_REFUSAL = Mono.fromCallable(HostAddresses::provokeRefusal)
            .subscribeOn(Schedulers.boundedElastic())
            .cacheInvalidateIf(text -> false)
            .onErrorComplete();

    private HostAddresses() {}

    /** Emits the result of the first attempt that succeeds. If all fail, fails with the error that says most. */
    static <T> Mono<T> tryEach(
            String host, Duration totalTimeout, BiFunction<InetAddress, HandshakeTimeout, Mono<T>> attempt) {
        return resolve(host)
                .flatMap(addresses -> tryEach(addresses, totalTimeout.dividedBy(addresses.size()), attempt));
    }

    /** Resolves a host name on a thread that may block. An IP address is returned at once. */
    static Mono<List<InetAddress>> resolve(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal != null
                ? Mono.just(List.of(literal))
                : Mono.fromCallable(() -> List.of(InetAddress.getAllByName(host)))
                        .subscribeOn(Schedulers.boundedElastic());
    }

    /** Tries the addresses in order, each with the same timeout, until an attempt succeeds. */
    static <T> Mono<T> tryEach(
            List<InetAddress> addresses,
            Duration timeoutPerAddress,
            BiFunction<InetAddress, HandshakeTimeout, Mono<T>> attempt) {
        return Mono.defer(() -> {
            Map<InetAddress, Throwable> failures = new LinkedHashMap<>();
            return Flux.fromIterable(addresses)
                    .concatMap(
                            address -> tryOne(address, new HandshakeTimeout(timeoutPerAddress), attempt)
                                    .doOnError(failure -> failures.put(address, failure))
                                    .onErrorComplete(),
                            0)
                    .next()
                    .switchIfEmpty(Mono.defer(
                            () -> Mono.justOrEmpty(mostTelling(failures)).flatMap(Mono::error)));
        });
    }

    private static <T> Mono<T> tryOne(
            InetAddress address, HandshakeTimeout timeout, BiFunction<InetAddress, HandshakeTimeout, Mono<T>> attempt) {
        return attempt.apply(address, timeout)
                .onErrorResume(
                        ConnectException.class,
                        failure -> keepOnlyIfRefused(failure, LOCAL_REFUSAL).flatMap(Mono::error))
                .timeout(timeout.whenExpired());
    }

    private static Optional<Throwable> mostTelling(Map<InetAddress, Throwable> failures) {
        return failures.entrySet().stream()
                .max(Comparator.comparing(failed -> Outcome.of(
                        failed.getValue(),
                        failed.getKey().getClass()
                                == failures.keySet().iterator().next().getClass())))
                .map(Map.Entry::getValue);
    }

    /**
     * What a failed attempt says about the nodes behind a host name, least first. A name of several nodes counts as
     * this node, or as closed, only if no member can be hidden behind a silent address.
     */
    private enum Outcome {
        /** An address of another family than the first one, to which this machine often has no route. */
        SILENT_IN_OTHER_FAMILY,
        CLOSED,
        SELF,
        SILENT,
        REFUSED_BY_NODE;

        static Outcome of(Throwable failure, boolean isOfFirstFamily) {
            if (failure instanceof ConnectionRefusedException refused) {
                return refused.reason() == Reason.SELF ? SELF : REFUSED_BY_NODE;
            }
            if (failure instanceof ConnectException) {
                return CLOSED;
            }
            return isOfFirstFamily ? SILENT : SILENT_IN_OTHER_FAMILY;
        }
    }

    /**
     * Keeps a {@link ConnectException} only if the connection was refused, and converts any other one to a plain
     * {@link SocketException}. The node treats a {@code ConnectException} as evidence that nothing listens at the
     * address, but Netty also uses that class for timeouts and prohibited routes, which differ only in their text.
     */
    static Mono<Throwable> keepOnlyIfRefused(ConnectException failure, Mono<String> localRefusal) {
        String text = String.valueOf(failure.getMessage());
        Mono<Boolean> isRefused = REFUSED.matcher(text).find()
                ? Mono.just(true)
                : localRefusal.map(text::contains).defaultIfEmpty(false);
        return isRefused.map(refused -> refused ? failure : new SocketException(text).initCause(failure));
    }

    /** Connects to a loopback port that this process has just closed, and returns the message of the refusal. */
    static @Nullable String provokeRefusal() throws IOException {
        SocketAddress closed;
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closed = listener.getLocalSocketAddress();
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(closed, PROBE_TIMEOUT_MILLIS);
            return null;
        } catch (ConnectException refused) {
            return refused.getMessage();
        }
    }
}
