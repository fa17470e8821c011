package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateSum;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Two nodes with the same digest but different entries detect the divergence and send each other the missing entries.
 */
class RepairsTest {

    private static final int MAX_ENTRY_BYTES = 100;
    private static final TopicConfig TOPIC = TopicConfig.of(TwoCores.TOPIC)
            .withMode(Mode.async(Duration.ofSeconds(1)))
            .withLimits(Limits.DEFAULT.withMaxEntryBytes(MAX_ENTRY_BYTES));
    private static final Timer ROUND = Timer.round(1_000);

    /** A state checksum that no replica in this test has. */
    private static final int OTHER = 3;

    /** A departed origin, which cannot be asked for its writes. */
    private static final NodeId GONE = new NodeId("gone", 1);

    private final Link link = new Link(NodeConfig.DELTA_BYTES);

    /** Two cores whose effects are delivered to each other. */
    private static final class Link {
        final TwoCores cores;

        /** The stream requests of both cores. */
        final List<Message.Request> streamed = new ArrayList<>();

        /** The updates that were reported to subscribers. */
        final List<Update> changes = new ArrayList<>();

        private final Deque<PendingEffect> todo = new ArrayDeque<>();

        private record PendingEffect(GossipCore from, Effect effect) {}

        Link(int deltaBytes) {
            cores = new TwoCores(TOPIC, deltaBytes);
        }

        void round(GossipCore core) {
            enqueue(core, core.fired(TwoCores.NOW, ROUND));
            while (!todo.isEmpty()) {
                PendingEffect pending = todo.remove();
                perform(pending.from(), pending.from() == cores.coreA ? cores.coreB : cores.coreA, pending.effect());
            }
        }

        private void enqueue(GossipCore core, List<Effect> effects) {
            effects.forEach(effect -> todo.add(new PendingEffect(core, effect)));
        }

        private void perform(GossipCore from, GossipCore to, Effect effect) {
            if (effect instanceof Effect.Ask ask) {
                Answered answered = to.answer(TwoCores.NOW, from.self(), ask.message());
                enqueue(to, answered.effects());
                enqueue(from, from.receive(TwoCores.NOW, to.self(), answered.answer()));
            } else if (effect instanceof Effect.Stream stream) {
                streamed.add(stream.message());
                PieceReader pieces = to.pieces(from.self(), stream.message());
                while (from.wants(to.self(), stream.message())) {
                    enqueue(from, from.receive(TwoCores.NOW, to.self(), pieces.next(TwoCores.NOW)));
                }
            } else if (effect instanceof Effect.Send send) {
                enqueue(to, to.receive(TwoCores.NOW, from.self(), send.message()));
                enqueue(from, from.ready(TwoCores.NOW, to.self()));
            } else if (effect instanceof Effect.Changed changed) {
                changes.addAll(changed.updates());
            }
        }
    }

    private static Entry entry(String key, @Nullable Bytes value, long timestamp) {
        return new Entry(Bytes.utf8(key), value, new Version(timestamp, GONE));
    }

    /** Makes the core receive a segment of the departed origin. */
    private static void receive(GossipCore core, long after, long upTo, Entry... entries) {
        Segment segment = new Segment(GONE, after, upTo, List.of(entries));
        core.receive(TwoCores.NOW, GONE, new Message.Push(TwoCores.TOPIC, Delta.of(segment)));
    }

    private static Entry[] values(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(timestamp -> entry("key " + timestamp, Bytes.EMPTY, timestamp))
                .toArray(Entry[]::new);
    }

    private static Replica replica(GossipCore core) {
        return core.replica(TwoCores.TOPIC);
    }

    private static void assertEqual(Link link) {
        assertThat(replica(link.cores.coreA).fingerprint())
                .isEqualTo(replica(link.cores.coreB).fingerprint());
    }

    @Test
    void entryMissingAtPeerIsOfferedAndFetchedInThePeersRound() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreB, 0, 9);
        link.round(link.cores.coreA);
        assertThat(link.streamed).as("it may be on its way").isEmpty();
        link.round(link.cores.coreA);
        link.round(link.cores.coreB);
        assertThat(replica(link.cores.coreB).get(Bytes.utf8("k"))).isEqualTo(entry("k", Bytes.EMPTY, 5));
    }

    @Test
    void repairReplacesOlderVersionOfAKeyWithTheNewer() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreB, 0, 9, entry("k", Bytes.utf8("later"), 7));
        link.round(link.cores.coreA);
        link.round(link.cores.coreA);
        assertEqual(link);
        assertThat(replica(link.cores.coreA).get(Bytes.utf8("k"))).isEqualTo(entry("k", Bytes.utf8("later"), 7));
    }

    @Test
    void entryDeletedAndPurgedAtPeerIsDropped() {
        receive(link.cores.coreA, 0, 5, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreA, 5, 9);
        receive(link.cores.coreB, 0, 5, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreB, 5, 9, entry("k", null, 9));
        assertThat(replica(link.cores.coreB).tombstones()).as("so old").isZero();
        link.round(link.cores.coreA);
        link.round(link.cores.coreA);
        assertThat(replica(link.cores.coreA).size()).isZero();
        assertThat(replica(link.cores.coreA).gcWatermark()).isEqualTo(9);
        assertThat(link.changes).containsExactly(Update.dropped(entry("k", Bytes.EMPTY, 5)));
    }

    @Test
    void repairFetchesHeldEntryAndDropsPurgedEntry() {
        receive(link.cores.coreA, 0, 5, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreA, 5, 9);
        receive(link.cores.coreB, 0, 5, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreB, 5, 9, entry("l", Bytes.EMPTY, 7), entry("k", null, 9));
        link.round(link.cores.coreA);
        link.round(link.cores.coreA);
        link.round(link.cores.coreB);
        assertThat(replica(link.cores.coreA).liveEntries()).containsExactly(entry("l", Bytes.EMPTY, 7));
    }

    /**
     * Node a must apply both l and the older n. Being older than a delete that b has purged does not show that an entry
     * was deleted.
     */
    @Test
    void undeletedEntryOlderThanPurgedDeletesIsKept() {
        NodeId zone = new NodeId("zone", 1);
        Entry n = new Entry(Bytes.utf8("n"), Bytes.EMPTY, new Version(3, zone));
        Message.Push withN = new Message.Push(TwoCores.TOPIC, Delta.of(new Segment(zone, 0, 3, List.of(n))));
        Message.Push withoutN = new Message.Push(TwoCores.TOPIC, Delta.of(new Segment(zone, 0, 3, List.of())));
        link.cores.coreA.receive(TwoCores.NOW, GONE, withoutN);
        link.cores.coreB.receive(TwoCores.NOW, GONE, withN);
        receive(link.cores.coreA, 0, 9);
        receive(link.cores.coreB, 0, 9, entry("l", Bytes.EMPTY, 7), entry("k", null, 9));
        for (int round = 0; round < 4; round++) {
            link.round(link.cores.coreA);
            link.round(link.cores.coreB);
        }
        assertThat(replica(link.cores.coreA).get(n.key())).as("at a").isEqualTo(n);
        assertThat(replica(link.cores.coreB).get(n.key())).as("at b").isEqualTo(n);
    }

    @Test
    void repairLargerThanOneAnswerContinuesUntilReplicasAreEqual() {
        Link narrow = new Link(100);
        receive(narrow.cores.coreA, 0, 40);
        receive(narrow.cores.coreB, 0, 40, values(40));
        narrow.round(narrow.cores.coreA);
        narrow.round(narrow.cores.coreA);
        assertEqual(narrow);
    }

    @Test
    void largeDivergenceFallsBackToStreamingTheState() {
        receive(link.cores.coreA, 0, 1_000);
        receive(link.cores.coreB, 0, 1_000, values(1_000));
        link.round(link.cores.coreA);
        link.round(link.cores.coreA);
        assertThat(link.streamed)
                .hasExactlyElementsOfTypes(Message.StateSketchRequest.class, Message.StateRequest.class);
        assertEqual(link);
    }

    @Test
    void largeDivergenceStillOffersEntriesThePeerLacks() {
        receive(link.cores.coreA, 0, 1_001, entry("lacking", Bytes.EMPTY, 1_001));
        receive(link.cores.coreB, 0, 1_001, values(1_000));
        link.round(link.cores.coreA);
        link.round(link.cores.coreA);
        assertThat(link.streamed).as("all that b holds").hasSize(2);
        link.round(link.cores.coreB);
        assertThat(replica(link.cores.coreB).size()).isEqualTo(1_001);
    }

    @Test
    void emptyResponseThatPromisesMoreEndsTheRepair() {
        receive(link.cores.coreA, 0, 9);
        receive(link.cores.coreB, 0, 9, entry("k", Bytes.EMPTY, 5));
        Message.StateSketchRequest request =
                comparisons(Digest.of(GONE, 9), OTHER).get(0);
        PieceReader sketch = link.cores.coreB.pieces(link.cores.a, request);
        assertThat(TwoCores.asks(receiveAtA(sketch.next(TwoCores.NOW)))).hasSize(1);
        DigestResponse promise = new DigestResponse.Found(TwoCores.TOPIC, Delta.EMPTY, true);
        assertThat(TwoCores.asks(receiveAtA(new Message.Answer(List.of(promise)))))
                .isEmpty();
    }

    private List<Effect> receiveAtA(Message.News news) {
        return link.cores.coreA.receive(TwoCores.NOW, link.cores.b, news);
    }

    // When a comparison of states starts

    /** Returns the sketch requests of a while it keeps writing and b reports the same digest and state ten times. */
    private List<Message.StateSketchRequest> comparisons(Digest digest, int state) {
        DigestResponse differs = new DigestResponse.Differs(TwoCores.TOPIC, digest, state);
        List<Message.StateSketchRequest> comparisons = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            for (String key : List.of("new " + round, "k")) {
                link.cores.coreA.write(TwoCores.NOW, TwoCores.TOPIC, Bytes.utf8(key), Bytes.EMPTY);
            }
            for (Effect effect : receiveAtA(new Message.Answer(List.of(differs)))) {
                if (effect instanceof Effect.Stream stream
                        && stream.message() instanceof Message.StateSketchRequest request) {
                    comparisons.add(request);
                }
            }
        }
        return comparisons;
    }

    @Test
    void peerThatOnlyLagsTriggersNoComparison() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        receive(link.cores.coreB, 0, 9, entry("k", Bytes.EMPTY, 5));
        int state = StateSum.of(replica(link.cores.coreB).fingerprint().state()).wire();
        assertThat(comparisons(Digest.of(GONE, 9), state)).isEmpty();
    }

    @Test
    void laggingDivergedPeerIsComparedUpToTheFirstWriteItLacks() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        assertThat(comparisons(Digest.of(GONE, 9), OTHER))
                .singleElement()
                .satisfies(request -> assertThat(request.upTo()).isBetween(9L, firstNewTimestamp() - 1));
    }

    private long firstNewTimestamp() {
        Entry first = replica(link.cores.coreA).get(Bytes.utf8("new 0"));
        return first == null ? 0 : first.timestamp();
    }

    @Test
    void peerThatIsAheadIsComparedOnlyAfterCatchingUp() {
        receive(link.cores.coreA, 0, 8);
        assertThat(comparisons(Digest.of(GONE, 9), OTHER)).isEmpty();
        receive(link.cores.coreA, 8, 9);
        assertThat(comparisons(Digest.of(GONE, 9), OTHER)).hasSize(1);
    }

    @Test
    void peerWithoutStateChecksumTriggersNoComparison() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        assertThat(comparisons(Digest.of(GONE, 9), 0)).isEmpty();
    }

    @Test
    void nodeWithRefusedEntryStillComparesStates() {
        Bytes tooLarge = Bytes.utf8("x".repeat(MAX_ENTRY_BYTES + 1));
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5), entry("large", tooLarge, 8));
        assertThat(comparisons(Digest.of(GONE, 7), OTHER)).hasSize(1);
    }

    @Test
    void interruptedComparisonIsRestarted() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        Message.StateSketchRequest first =
                comparisons(Digest.of(GONE, 9), OTHER).get(0);
        link.cores.coreA.streamBroken(TwoCores.NOW, link.cores.b, first);
        assertThat(comparisons(Digest.of(GONE, 9), OTHER)).hasSize(1);
    }

    @Test
    void checksumDifferenceIsRememberedAcrossReconnect() {
        receive(link.cores.coreA, 0, 9, entry("k", Bytes.EMPTY, 5));
        DigestResponse differs = new DigestResponse.Differs(TwoCores.TOPIC, Digest.of(GONE, 9), OTHER);
        assertThat(receiveAtA(new Message.Answer(List.of(differs)))).noneMatch(Effect.Stream.class::isInstance);
        link.cores.coreA.linkDown(TwoCores.NOW, link.cores.b);
        link.cores.coreA.linkUp(TwoCores.NOW, link.cores.b, true);
        assertThat(receiveAtA(new Message.Answer(List.of(differs)))).anyMatch(Effect.Stream.class::isInstance);
    }
}
