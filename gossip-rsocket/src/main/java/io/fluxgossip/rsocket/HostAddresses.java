package io.fluxgossip.rsocket;

import io.netty.util.NetUtil;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The addresses of a host name. They are tried one after the other and share the time limit, so one that does not
 * answer leaves time for the others.
 */
final class HostAddresses {

    /** ECONNREFUSED in words, or its number on Linux, which Netty adds in any locale. */
    private static final Pattern REFUSED = Pattern.compile("(?i)connection refused|error\\(-111\\)");

    private HostAddresses() {}

    /** The first attempt that succeeds; fails as the last one did, if none does. */
    static <T> Mono<T> tryEach(String host, Duration within, Function<InetAddress, Mono<T>> attempt) {
        return of(host).flatMap(all -> tryEach(all, within.dividedBy(all.size()), attempt));
    }

    /** Without a thread that may block if there is nothing to be looked up. */
    static Mono<List<InetAddress>> of(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal != null
                ? Mono.just(List.of(literal))
                : Mono.fromCallable(() -> List.of(InetAddress.getAllByName(host)))
                        .subscribeOn(Schedulers.boundedElastic());
    }

    static <T> Mono<T> tryEach(List<InetAddress> all, Duration share, Function<InetAddress, Mono<T>> attempt) {
        return all.stream()
                .map(address -> attempt.apply(address)
                        .onErrorMap(ConnectException.class, HostAddresses::unlessRefused)
                        .timeout(share))
                .reduce((one, next) -> one.onErrorResume(failure -> next))
                .orElseGet(Mono::empty);
    }

    /**
     * A node takes a {@link ConnectException} as evidence that nothing listens. Netty also uses that class for
     * time-outs and prohibited routes, and only the text tells them apart.
     */
    private static Throwable unlessRefused(ConnectException failure) {
        if (REFUSED.matcher(String.valueOf(failure.getMessage())).find()) {
            return failure;
        }
        return new SocketException(failure.getMessage()).initCause(failure);
    }
}
