package io.fluxgossip.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Checks that a value with a time to live expires for readers and subscribers. */
class TimeToLiveTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final GossipNode node = Objects.requireNonNull(NodeSpec.of("test", "n")
            .timers(time)
            .delivery(Schedulers.immediate())
            .start(new NoNetwork())
            .block(LIMIT));
    private final Topic<String, String> topic = node.topic(TestNodes.SPEC);

    @Test
    void subscriberReceivesRemovalWhenValueExpires() {
        topic.put("k", "v", Put.expiring(Duration.ofSeconds(10))).block(LIMIT);
        StepVerifier.create(topic.changes())
                .expectNextMatches(change -> change instanceof Change.Put<String, String>)
                .expectNext(new Change.CaughtUp<>())
                .then(() -> time.advanceTimeBy(Duration.ofSeconds(9)))
                .then(() -> assertThat(topic.get("k")).isEqualTo("v"))
                .then(() -> time.advanceTimeBy(Duration.ofSeconds(2)))
                .expectNextMatches(change -> change instanceof Change.Removed<String, String> removed
                        && removed.key().equals("k")
                        && "v".equals(removed.previous()))
                .then(node::dispose)
                .expectComplete()
                .verify(LIMIT);
        assertThat(topic.get("k")).isNull();
    }

    /** The subscriber requests nothing more until the tombstone is purged. */
    @Test
    void slowSubscriberReceivesDeleteAfterTombstoneIsPurged() {
        topic.put("k", "v").block(LIMIT);
        StepVerifier.create(topic.changes(), 2)
                .expectNextCount(2)
                .then(() -> topic.remove("k").block(LIMIT))
                .then(() -> time.advanceTimeBy(Duration.ofHours(2)))
                .thenRequest(1)
                .expectNextMatches(change ->
                        change instanceof Change.Removed<String, String> removed && "v".equals(removed.previous()))
                .thenCancel()
                .verify(LIMIT);
    }

    @Test
    void timeToLiveOfZeroIsRefused() {
        assertThatThrownBy(() -> topic.put("k", "v", Put.expiring(Duration.ZERO)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 1 ms, was PT0S");
    }
}
