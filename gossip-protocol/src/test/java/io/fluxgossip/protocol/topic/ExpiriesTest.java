package io.fluxgossip.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Role;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A value expires once, by the clock of the node that holds it, and its expiry does not affect a later value. */
class ExpiriesTest {

    private static final NodeId SELF = new NodeId("n", 1);
    private static final TopicConfig TOPIC = TopicConfig.of("t");
    private static final long START = 1_767_225_600_000L;

    private final Node node = new Node();

    /** An initially empty node. Its times are milliseconds since the start. */
    private static final class Node {
        final CoreContext context = new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1));
        final Replica replica = Replica.empty(TOPIC, SELF);
        final Expiries expiries = new Expiries(context, TOPIC.name(), replica);
        private long writes;

        Node() {
            at(0);
        }

        void at(long millis) {
            context.begin(START + millis);
        }

        /** Writes a key at the current time. A lifetime of 0 means no expiry. */
        void put(String key, long ttlMillis) {
            long timestamp = (context.wallMillis() << Version.COUNTER_BITS) + writes++;
            PendingWrite write = new PendingWrite(Bytes.utf8(key), Bytes.EMPTY, Lease.of(ttlMillis, false), null);
            expiries.onUpdate(replica.write(write, timestamp, context.nowMillis()));
        }

        void receive(Segment segment) {
            List<Update> updates = new ArrayList<>();
            replica.apply(
                    Delta.of(segment).heldAt(context.leaseMillis()).segments().get(0), Long.MAX_VALUE, updates);
            updates.forEach(expiries::onUpdate);
        }

        /** Fires the timer that was armed for this time, and returns the keys that expire. */
        List<String> fireExpiry(long armedFor) {
            List<Update> updates = expiries.expireDue(START + armedFor);
            assertThat(updates)
                    .allSatisfy(update -> assertThat(replica.get(update.key()))
                            .isEqualTo(update.entry())
                            .matches(Entry::isTombstone));
            return updates.stream().map(update -> update.key().toUtf8()).toList();
        }

        /** Returns the delays of the timers that were armed since the last call. */
        List<Long> armed() {
            return context.takeEffects().stream()
                    .map(Effect.Arm.class::cast)
                    .filter(arm -> arm.timer().kind() == Timer.Kind.EXPIRY)
                    .map(Effect.Arm::delayMillis)
                    .toList();
        }
    }

    @Test
    void valueExpiresOnceAtItsDeadlineAndNotBefore() {
        node.put("k", 100);
        assertThat(node.armed()).containsExactly(100L);
        node.at(99);
        assertThat(node.fireExpiry(100)).isEmpty();
        node.at(100);
        assertThat(node.fireExpiry(100)).containsExactly("k");
        node.armed();
        assertThat(node.fireExpiry(100)).as("once").isEmpty();
    }

    @Test
    void onlyAnEarlierDeadlineArmsANewTimer() {
        node.put("first", 100);
        node.put("later", 200);
        node.put("as late", 100);
        assertThat(node.armed()).containsExactly(100L);
        node.put("sooner", 50);
        assertThat(node.armed()).containsExactly(50L);
    }

    @Test
    void expiryArmsATimerForTheNextDeadline() {
        node.put("first", 100);
        node.put("later", 250);
        node.armed();
        node.at(100);
        assertThat(node.fireExpiry(100)).containsExactly("first");
        assertThat(node.armed()).containsExactly(150L);
        node.at(250);
        assertThat(node.fireExpiry(250)).containsExactly("later");
        assertThat(node.armed()).isEmpty();
    }

    @Test
    void valuesExpireByDeadlineAndThenInWriteOrder() {
        node.put("z", 100);
        node.at(10);
        node.put("a", 90);
        node.at(20);
        node.put("soonest", 70);
        node.at(100);
        assertThat(node.fireExpiry(90)).containsExactly("soonest", "z", "a");
    }

    @Test
    void supersededValueDoesNotExpireItsSuccessor() {
        node.put("k", 100);
        node.put("k", 0);
        node.armed();
        node.at(100);
        assertThat(node.fireExpiry(100)).isEmpty();
        assertThat(node.armed()).isEmpty();
        assertThat(node.replica.size()).isOne();
    }

    @Test
    void rewrittenValueExpiresAtItsNewDeadline() {
        node.put("k", 100);
        node.at(80);
        node.put("k", 100);
        node.at(100);
        assertThat(node.fireExpiry(100)).isEmpty();
        node.at(180);
        assertThat(node.fireExpiry(180)).containsExactly("k");
    }

    /** The value was deleted and its tombstone purged, but another node still held the value. */
    @Test
    void valueReceivedAgainExpiresAtItsNewDeadline() {
        NodeId other = new NodeId("other", 1);
        Entry written = new Entry(Bytes.utf8("k"), Bytes.EMPTY, new Version(5, other), 100);
        node.receive(new Segment(other, 0, 5, List.of(written)));
        DormantTombstone deleted = new DormantTombstone(written.key().longHash(), 6);
        node.receive(new Segment(other, 5, 6, List.of(), List.of(deleted), 0));
        node.replica.purgeUpTo(6);
        node.replica.setRole(Role.OBSERVER); // A member would recognize the value.
        node.at(20);
        node.receive(new Segment(other, 4, 5, List.of(written)));
        node.at(100);
        assertThat(node.fireExpiry(100)).isEmpty();
        node.at(120);
        assertThat(node.fireExpiry(120)).containsExactly("k");
    }

    @Test
    void settingTheWallClockBackDoesNotDelayExpiry() {
        node.put("k", 100);
        node.context.setClock(START - 3_600_000);
        node.at(99);
        assertThat(node.fireExpiry(100)).isEmpty();
        node.at(100);
        assertThat(node.fireExpiry(100)).containsExactly("k");
    }

    @Test
    void allOverdueValuesExpireAtTheNextTimerAfterATimeJump() {
        node.put("k", 100);
        node.put("l", 10_000);
        node.at(3_600_000);
        assertThat(node.fireExpiry(100)).containsExactly("k", "l");
    }

    @Test
    void duplicateTimerArmsNoFurtherTimer() {
        node.put("k", 100);
        node.put("l", 300);
        node.at(100);
        node.fireExpiry(100);
        node.armed();
        assertThat(node.fireExpiry(100)).isEmpty();
        assertThat(node.armed()).isEmpty();
    }

    @Test
    void deadlinesOfSupersededValuesDoNotAccumulate() {
        for (int i = 1; i <= 100; i++) {
            node.put("k", 100L * i);
        }
        node.armed();
        node.at(100);
        assertThat(node.fireExpiry(100)).isEmpty();
        assertThat(node.armed()).as("those in between are forgotten").allMatch(delay -> delay > 5_000);
    }

    @Test
    void maximumLifetimeDoesNotOverflow() {
        node.put("k", Long.MAX_VALUE);
        assertThat(node.armed()).containsExactly(Long.MAX_VALUE - START);
        node.at(1_000_000_000);
        assertThat(node.fireExpiry(0)).isEmpty();
    }

    @Test
    void simultaneousExpiriesAreProcessedInBatches() {
        for (int i = 0; i < 600; i++) {
            node.put("k" + i, 100);
        }
        node.armed();
        node.at(100);
        assertThat(node.fireExpiry(100)).hasSize(256);
        assertThat(node.armed()).containsExactly(1L);
        node.at(101);
        assertThat(node.fireExpiry(101)).hasSize(256);
        node.at(102);
        assertThat(node.fireExpiry(102)).hasSize(600 - 2 * 256);
        assertThat(node.replica.size()).isZero();
    }
}
