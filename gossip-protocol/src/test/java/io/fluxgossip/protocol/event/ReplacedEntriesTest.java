package io.fluxgossip.protocol.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.Replica;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An event topic removes what is no event, also if another write to the same key has replaced it by then. */
class ReplacedEntriesTest {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId PEER = new NodeId("peer", 1);
    private static final TopicConfig TOPIC = TopicConfig.of("events");
    private static final Bytes VALUE = Bytes.utf8("value");
    private static final long NOW = 1_800_000_000_000L;

    private final Replica replica = Replica.empty(TOPIC, SELF, EntryRules.EVENTS);
    private final GossipCore core = new GossipCore(NodeConfig.of(SELF), new SplittableRandom(1));
    private long writes;

    @BeforeEach
    void connect() {
        core.join(NOW, MemberState.of(SELF, "", Map.of()));
        core.open(NOW, TOPIC, replica);
        core.linkUp(NOW, MemberState.of(PEER, "", Map.of()), true);
    }

    private static Bytes key(long number) {
        return EventKey.of(EventKey.prefixOf(PEER), number);
    }

    private Version nextVersion() {
        return new Version((NOW << Version.COUNTER_BITS) + ++writes, PEER);
    }

    private Entry event(long number) {
        return new Entry(key(number), VALUE, nextVersion(), 1_000);
    }

    private Entry noEvent(long number) {
        return new Entry(key(number), VALUE, nextVersion());
    }

    private List<Effect> receive(Entry... entries) {
        List<Segment> segments = Arrays.stream(entries)
                .map(entry -> new Segment(PEER, entry.timestamp() - 1, entry.timestamp(), List.of(entry)))
                .toList();
        return core.receive(NOW, PEER, new Message.Push(TOPIC.name(), new Delta(segments)));
    }

    @Test
    void twoValuesOfOneKeyAreBothRefused() {
        assertThat(receive(noEvent(1), noEvent(1))).hasAtLeastOneElementOfType(Effect.Refused.class);
        assertThat(replica.size()).isZero();
    }

    @Test
    void anEventStaysIfItReplacesAValueOfTheSameMessage() {
        receive(noEvent(1), event(1));
        assertThat(replica.liveEntries()).extracting(Entry::expires).containsExactly(true);
    }

    @Test
    void anEventStaysIfItReplacesAnOlderTombstoneOfTheSameMessage() {
        receive(event(2), event(1).expired(), event(1));
        assertThat(replica.liveEntries()).extracting(Entry::key).containsExactlyInAnyOrder(key(1), key(2));
    }

    @Test
    void theNextEventIsStoredAfterAValueHasReplacedTheLastTombstone() {
        receive(event(1).expired());
        receive(noEvent(1));
        receive(event(2));
        assertThat(replica.liveEntries()).extracting(Entry::key).containsExactly(key(2));
    }
}
