package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Occupies the loop of a node with an inline subscriber, so that writes and frames are queued meanwhile. */
public final class BusyLoop {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private BusyLoop() {}

    /** Spins, since the loop may be run by a thread that must not block. */
    public static void occupy(GossipNode node, int millis) {
        runWithin(node, () -> {
            long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            while (System.nanoTime() - endNanos < 0) {
                // BlockHound takes even onSpinWait for blocking.
            }
        });
    }

    /** Runs code within the loop, and returns when it has ended. */
    public static void runWithin(GossipNode node, Runnable code) {
        Topic<String, String> trigger =
                node.topic(TopicSpec.of("busy-" + node.id().name(), Codec.utf8(), Codec.utf8()));
        CompletableFuture<?> ended = trigger.changes(Watch.<String>all().updatesOnly())
                .next()
                .doOnNext(change -> code.run())
                .contextWrite(GossipNode.INLINE)
                .toFuture();
        trigger.put("trigger", UUID.randomUUID().toString(), Put.owned()).block(LIMIT);
        assertThat(ended).succeedsWithin(LIMIT);
    }
}
