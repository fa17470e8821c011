package io.fluxgossip.rsocket.examination;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Timed;

/**
 * The measurement of one exchange with a peer.
 *
 * @param time from sending the request until the answer has arrived
 * @param clockAhead how far the clock of the peer is ahead; negative if it is behind. Half of {@code time} is added to
 *     the peer's timestamp for the way back (Cristian 1989)
 */
record RoundTrip(Duration time, Duration clockAhead) {

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Size of the large request, which exceeds even a jumbo frame of Ethernet. */
    private static final int LARGE_BYTES = 12_000;

    /**
     * Prefix of the topic names that fill the large request. Real topics are unlikely to have such names, and a peer
     * does not answer for topics that it has not opened.
     */
    private static final String PADDING_TOPIC = "flux gossip doctor ".repeat(5);

    /** Measures an empty exchange. */
    static Mono<RoundTrip> measure(Transport.Connection peer) {
        return peer.exchange(new Message.Exchange(List.of())).timed().map(RoundTrip::of);
    }

    /** Measures an exchange whose request fills several packets. */
    static Mono<RoundTrip> measureLarge(Transport.Connection peer) {
        List<DigestRequest> requests = IntStream.range(0, LARGE_BYTES / PADDING_TOPIC.length())
                .<DigestRequest>mapToObj(i -> new DigestRequest.Compare(PADDING_TOPIC + i, Fingerprint.EMPTY))
                .toList();
        return peer.exchange(new Message.Exchange(requests)).timed().map(RoundTrip::of);
    }

    private static RoundTrip of(Timed<Message.Answer> answer) {
        Duration time = answer.elapsedSinceSubscription();
        Instant peerClock = Instant.ofEpochMilli(answer.get().clockMillis()).plus(time.dividedBy(2));
        return new RoundTrip(time, Duration.between(answer.timestamp(), peerClock));
    }

    String formattedTime() {
        return String.format(Locale.ROOT, "%.2f ms", (double) time.toNanos() / NANOS_PER_MILLI);
    }
}
