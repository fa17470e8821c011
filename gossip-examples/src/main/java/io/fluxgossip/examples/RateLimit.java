package io.fluxgossip.examples;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A token bucket for each client, shared by all instances: a request that any instance allows uses a token on all of
 * them.
 *
 * <p>In any period {@code t}, all instances together allow at most {@code burst + t * perSecond} requests, plus those
 * that they allow while an update of the counter is in transit. The excess makes the bucket negative, and so delays
 * later requests.
 */
public final class RateLimit {

    /** The tokens that each client has used. A counter expires after an hour without a write. */
    static final MergingSpec<CounterTopic<String>> USED =
            TopicSpec.counter("used", Codec.utf8()).expiring(Duration.ofHours(1));

    private final CounterTopic<String> used;
    private final double burst;
    private final double perSecond;
    private final Scheduler clock;
    private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();

    /**
     * Creates the limiter of one instance.
     *
     * @param burst the number of tokens in a full bucket
     * @param perSecond the number of tokens that are added each second
     */
    RateLimit(CounterTopic<String> used, int burst, double perSecond, Scheduler clock) {
        this.used = used;
        this.burst = burst;
        this.perSecond = perSecond;
        this.clock = clock;
    }

    /** The token bucket of one client on this instance. Thread-safe. */
    private final class Bucket {
        private double tokens = burst;
        private long count;
        private long nanos = clock.now(TimeUnit.NANOSECONDS);

        /** Requests that have taken their token here, but were not yet seen in the counter. */
        private long uncounted;

        /**
         * Refills the bucket, deducts the tokens that other instances have used, and takes one if it can. The counter
         * is read under the lock, since an older value would make the next call deduct the same tokens again.
         */
        synchronized boolean take(String client) {
            long now = clock.now(TimeUnit.NANOSECONDS);
            tokens = Math.min(burst, tokens + (now - nanos) * perSecond / TimeUnit.SECONDS.toNanos(1));
            nanos = now;

            long countNow = used.get(client);
            long added = Math.max(0, countNow - count);
            long addedHere = Math.min(added, uncounted);
            tokens -= added - addedHere;
            uncounted -= addedHere;
            count = countNow;

            if (tokens < 1) {
                return false;
            }
            tokens--;
            uncounted++;
            return true;
        }

        /** Returns the token of a request that could not be counted. */
        synchronized void giveBack() {
            tokens++;
            uncounted--;
        }
    }

    /** Whether a request of this client may pass. */
    Mono<Boolean> mayPass(String client) {
        return Mono.defer(() -> {
            Bucket bucket = buckets.computeIfAbsent(client, first -> new Bucket());
            return bucket.take(client)
                    ? used.add(client, 1).thenReturn(true).doOnError(failure -> bucket.giveBack())
                    : Mono.just(false);
        });
    }

    private static Flux<?> serve(GossipNode node, Flux<String> lines) {
        RateLimit limit = new RateLimit(node.topic(USED), 5, 0.5, Schedulers.parallel());
        return Terminal.converse(
                lines,
                Flux.just("type the name of a client: it may pass 5 times, and once more every 2 seconds"),
                words -> limit.mayPass(words.get(0)).map(may -> may ? "passes" : "too many requests"));
    }

    public static void main(String[] args) {
        Terminal terminal = Terminal.open(RateLimit.class, args);
        terminal.print(Flux.usingWhen(
                RSocketGossip.cluster("rate-limit")
                        .name("gate-" + terminal.port())
                        .bind("127.0.0.1", terminal.port())
                        .seeds(terminal.seeds())
                        .start(),
                node -> serve(node, terminal.lines()),
                GossipNode::leave));
    }
}
