package io.fluxgossip.protocol.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A replica of an event topic delivers events in order and keeps nothing of expired events. */
class EventReplicaTest {

    private static final NodeId SENDER = new NodeId("sender", 1);
    private static final NodeId COPIER = new NodeId("copier", 1);
    private static final long LATEST = 1_000_000;

    private final Replica replica = Replica.empty(TopicConfig.of("events"), new NodeId("self", 1), EntryRules.EVENTS);

    private static Segment event(long number) {
        return event(number, SENDER, number - 1);
    }

    /** Returns a segment of a history that begins after a timestamp, and has one event of the sender. */
    private static Segment event(long number, NodeId history, long after) {
        Bytes key = EventKey.of(EventKey.prefixOf(SENDER), number);
        Entry event = new Entry(key, Bytes.utf8("event"), new Version(number, history), 1_000);
        return new Segment(history, after, number, List.of(event));
    }

    private Senders senders() {
        return new Senders(new CoreContext(NodeConfig.of(replica.writer()), new SplittableRandom(1)), replica);
    }

    private Entry applied(Segment segment) {
        replica.apply(segment, LATEST, new ArrayList<>());
        return segment.entries().get(0);
    }

    @Test
    void anEventThatWasRemovedIsNotStoredAgain() {
        replica.remove(applied(event(1)));
        assertThat(replica.apply(event(1), LATEST, new ArrayList<>()).applied()).isZero();
        assertThat(replica.size()).isZero();
    }

    /** After a clock fault a sender writes to a new history. Its earlier events can still be in flight. */
    @Test
    void anEventOfANewHistoryWaitsForTheOnesBeforeIt() {
        Senders senders = senders();
        senders.onTopicReady();
        senders.add(applied(event(1)));
        senders.add(applied(event(3, SENDER.nextHistory(), 0)));
        assertThat(senders.recentEvents().count()).isEqualTo(1);
        senders.add(applied(event(2)));
        senders.settleWaitingEvents();
        assertThat(senders.recentEvents().count()).isEqualTo(3);
    }

    /** A node whose clock was set back copies some events to its own history. Earlier events may still exist. */
    @Test
    void aTopicThatIsNotReadyWaitsForTheEventsBeforeACopy() {
        Senders senders = senders();
        senders.add(applied(event(2, COPIER, 0)));
        assertThat(senders.recentEvents().count()).isZero();
        senders.add(applied(event(1)));
        senders.settleWaitingEvents();
        assertThat(senders.recentEvents().count()).isEqualTo(2);
    }

    @Test
    void aTopicThatBecomesReadyStopsWaitingForHistoriesThatNoMemberHas() {
        Senders senders = senders();
        senders.add(applied(event(2, COPIER, 0)));
        senders.onTopicReady();
        assertThat(senders.recentEvents().count()).isEqualTo(1);
    }

    @Test
    void replicasAreEqualWhicheverEventsTheyStillHold() {
        Replica other = Replica.empty(TopicConfig.of("events"), new NodeId("other", 1), EntryRules.EVENTS);
        other.apply(event(1), LATEST, new ArrayList<>());
        replica.remove(applied(event(1)));
        assertThat(replica.fingerprint()).isEqualTo(other.fingerprint());
    }

    @Test
    void anEventIsFoundByItsSenderAndNumber() {
        Bytes key = EventKey.of(EventKey.prefixOf(SENDER), 7);
        assertThat(EventKey.isValid(key)).isTrue();
        assertThat(EventKey.numberOf(key)).isEqualTo(7);
        assertThat(EventKey.senderOf(EventKey.prefixOf(key))).isEqualTo(SENDER);
        assertThat(List.of("", "order 17", "a key of another kind of topic"))
                .noneMatch(text -> EventKey.isValid(Bytes.utf8(text)));
    }
}
