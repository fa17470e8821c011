package io.fluxgossip.node.connection;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.node.loop.DroppedErrors;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One connection to a peer, as the node sees it. It sends requests with a timeout, limits the number and the rate
 * of the peer's requests, and records when the peer's last message arrived. {@link Connections} creates the
 * sessions, and decides which one is current if a peer has several.
 */
public final class Session {

    /** Number of exchanges and streams of one peer that may be under way at once. Further ones are refused. */
    public static final int MAX_CONCURRENT_REQUESTS = 16;

    /** Age from which a connection is always replaced by a newer one to the same peer. */
    private static final long ESTABLISHED_MILLIS = 10_000;

    /** Time without a message from which a connection is always replaced by a newer one. */
    private static final long SILENT_MILLIS = 1_000;

    /** Shortest time between two reports to the core that a message is arriving. */
    private static final long PART_REPORT_MILLIS = 100;

    /** Number of messages that may arrive in parts before an overdue answer. No send buffer holds more. */
    private static final int MAX_MESSAGES_BEFORE_ANSWER = 128;

    /** A message whose parts arrive within this time has found a free line, so no answer can be waiting behind it. */
    private static final long FREE_LINE_MILLIS = 1;

    private final Loop loop;
    private final Transport.Connection connection;
    private final NodeId peer;
    private final Predicate<Session> isCurrentTest;
    private final long connectedAtMillis;
    private final AtomicInteger requestsInProgress = new AtomicInteger();
    private final RateLimiter limiter;
    private volatile long lastReceivedMillis;

    /** Whether a message has ended since the last part. Times cannot tell: on a fast line both share a millisecond. */
    private volatile boolean isBetweenMessages = true;

    // Written only by the thread of the connection.
    private volatile long lastPartMillis;
    private volatile long firstPartMillis;

    /** When the last part of the last slow message arrived. */
    private volatile long slowMessageMillis;

    private long partReportMillis;
    private final AtomicInteger messagesInParts = new AtomicInteger();

    Session(Loop loop, Transport.Connection connection, Predicate<Session> isCurrentTest) {
        this.loop = loop;
        this.connection = connection;
        this.peer = connection.peer().node();
        this.isCurrentTest = isCurrentTest;
        this.connectedAtMillis = loop.now();
        this.lastReceivedMillis = connectedAtMillis;
        this.limiter = new RateLimiter(loop, peer.toString());
    }

    public Transport.Connection connection() {
        return connection;
    }

    public NodeId peer() {
        return peer;
    }

    /** Returns whether the core uses this connection for its peer. */
    public boolean isCurrent() {
        assert loop.isWithin();
        return isCurrentTest.test(this);
    }

    public void recordMessageReceived(long nowMillis) {
        if (!isBetweenMessages && nowMillis - firstPartMillis > FREE_LINE_MILLIS) {
            slowMessageMillis = lastPartMillis;
        }
        lastReceivedMillis = nowMillis;
        isBetweenMessages = true;
    }

    /** Records a part of a message, and returns whether it is time to report that to the core. */
    public boolean recordPartReceived(long nowMillis) {
        if (isBetweenMessages) {
            firstPartMillis = nowMillis;
            isBetweenMessages = false;
            messagesInParts.incrementAndGet();
        }
        lastPartMillis = nowMillis;
        if (nowMillis - partReportMillis < PART_REPORT_MILLIS) {
            return false;
        }
        partReportMillis = nowMillis;
        return true;
    }

    /**
     * Emits when no part of a slow message has arrived for this time, or so many messages that an awaited one is lost.
     */
    public Mono<Long> whenStalled(Duration time) {
        return Mono.defer(() -> {
            int messagesAtStart = messagesInParts.get();
            return Mono.delay(time, loop.timers())
                    .repeat()
                    .filter(tick ->
                            loop.now() - (isBetweenMessages ? slowMessageMillis : lastPartMillis) >= time.toMillis()
                                    || messagesInParts.get() - messagesAtStart >= MAX_MESSAGES_BEFORE_ANSWER)
                    .next();
        });
    }

    /** Returns when the peer's last message arrived, by the loop's clock; at first, when the connection came up. */
    long lastReceivedMillis() {
        return lastReceivedMillis;
    }

    /**
     * Returns whether this connection stays current when {@code newer} comes up between the same two nodes. It does
     * only if both nodes have dialled at about the same time, and the node with the lower id has dialled this one.
     */
    boolean outranks(Session newer, long nowMillis) {
        boolean isRecent =
                nowMillis - connectedAtMillis < ESTABLISHED_MILLIS && nowMillis - lastReceivedMillis < SILENT_MILLIS;
        return isRecent && dialingNode().compareTo(newer.dialingNode()) < 0;
    }

    private NodeId dialingNode() {
        return connection.isOutbound() ? loop.id() : peer;
    }

    /**
     * Sends a request, and emits the answer. Fails if the answer is empty, or has {@linkplain #whenStalled stalled}.
     */
    public Mono<Message.Answer> exchange(Message.Exchange exchange, Duration timeout) {
        return connection
                .exchange(exchange)
                .timeout(whenStalled(timeout))
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("the peer sent an empty answer")))
                .contextWrite(DroppedErrors.logAtDebugLevel());
    }

    /**
     * Applies the limits to a request of the peer. Subscribes to {@code answer} when the {@link RateLimiter}
     * allows it. Fails with an {@link OverloadedException} if too many requests are in progress, or if a newer
     * request displaces this one while it waits.
     */
    public <T> Flux<T> admit(Publisher<T> answer) {
        return Flux.defer(() -> {
            if (requestsInProgress.incrementAndGet() > MAX_CONCURRENT_REQUESTS) {
                requestsInProgress.decrementAndGet();
                return Flux.error(new OverloadedException(
                        "more than " + MAX_CONCURRENT_REQUESTS + " requests of " + peer + " are not answered yet"));
            }
            return limiter.acquire().thenMany(answer).doFinally(end -> requestsInProgress.decrementAndGet());
        });
    }
}
