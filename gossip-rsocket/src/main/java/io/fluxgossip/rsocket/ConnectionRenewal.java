package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Replaces the connections that use outdated TLS credentials or cluster keys, one by one, before a deadline.
 *
 * <p>To replace a connection, this class only dials the same peer again. Both nodes then keep the newer connection, and
 * close the older one when its data is written. That can fail, so there are four passes over the remaining connections,
 * which take 1/2, 1/4, 1/8 and 1/16 of the time. Connections that remain at the deadline are closed.
 */
final class ConnectionRenewal {

    private static final int PASSES = 4;

    private final Collection<SocketLink> links;
    private final Function<Address, Mono<Transport.Connection>> dial;

    /** @param links a live view of the node's open connections */
    ConnectionRenewal(Collection<SocketLink> links, Function<Address, Mono<Transport.Connection>> dial) {
        this.links = links;
        this.dial = dial;
    }

    /** Replaces or closes all connections that match {@code isOutdated}, within the given time. */
    Mono<Void> replace(Predicate<SocketLink> isOutdated, Duration within) {
        return Mono.when(
                Flux.range(1, PASSES).concatMap(pass -> runPass(isOutdated, within.dividedBy(1L << pass))),
                Mono.delay(within)
                        .doOnNext(deadline ->
                                outdatedLinks(isOutdated).forEach(link -> link.abort("its credentials are outdated"))));
    }

    /**
     * Tries once to replace each outdated connection. The pass always takes its full time: a node may prefer a very
     * young connection to its replacement, so an immediate retry would fail as well.
     */
    private Mono<Void> runPass(Predicate<SocketLink> isOutdated, Duration within) {
        return Mono.when(redialAll(isOutdated, within), Mono.delay(within));
    }

    /** Dials the peers of the outdated connections one after the other, spread over the given time. */
    private Flux<Transport.Connection> redialAll(Predicate<SocketLink> isOutdated, Duration within) {
        List<SocketLink> outdated = outdatedLinks(isOutdated);
        return Flux.fromIterable(outdated)
                .concatMap(link -> Mono.delay(jittered(within.dividedBy(outdated.size())))
                        .filter(due -> links.contains(link))
                        .flatMap(due -> redial(link)));
    }

    /** Returns the outdated connections, outbound ones first: peers may be about to replace the inbound ones. */
    private List<SocketLink> outdatedLinks(Predicate<SocketLink> isOutdated) {
        return links.stream()
                .filter(isOutdated)
                .sorted(Comparator.comparing(SocketLink::isOutbound).reversed())
                .toList();
    }

    /** Opens a second connection to the same peer. Completes empty if the peer has no address, or if dialling fails. */
    private Mono<Transport.Connection> redial(SocketLink link) {
        return Mono.justOrEmpty(link.peerAddress()).flatMap(dial).onErrorComplete();
    }

    /**
     * Returns a random duration between half of the pause and all of it, so that nodes that get new credentials
     * together do not dial at the same moments.
     */
    private static Duration jittered(Duration pause) {
        long nanos = Math.max(2, pause.toNanos());
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    }
}
