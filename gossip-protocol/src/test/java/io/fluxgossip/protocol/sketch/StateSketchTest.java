package io.fluxgossip.protocol.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storm.SampleSize;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The sketch of a state is computed in slices, and has the symbols that a copy of all versions would give. */
class StateSketchTest {

    private static final SketchKey KEY = new SketchKey(3, 4);
    private static final Bytes VALUE = Bytes.utf8("v".repeat(100));
    private static final List<NodeId> ORIGINS = List.of(new NodeId("x", 1), new NodeId("y", 1), new NodeId("z", 1));

    private static Replica emptyReplica() {
        return Replica.empty(TopicConfig.of("t").withLimits(Limits.NONE), new NodeId("self", 1));
    }

    private static void receive(Replica replica, NodeId origin, long timestamp, int key, @Nullable Bytes value) {
        Entry entry = new Entry(Bytes.utf8("k" + key), value, new Version(timestamp, origin));
        replica.apply(new Segment(origin, timestamp - 1, timestamp, List.of(entry)), Long.MAX_VALUE, new ArrayList<>());
    }

    /** Writes, deletes, makes dormant or purges. Timestamps are random, so a write may precede the held ones. */
    private static void change(Replica replica, RandomGenerator random) {
        int key = random.nextInt(20_000);
        Entry held = replica.get(Bytes.utf8("k" + key));
        if (held != null && held.isTombstone()) {
            replica.makeDormant(held);
        } else if (random.nextInt(2_000) == 0) {
            replica.purgeUpTo(random.nextLong(1L << 38));
        } else {
            NodeId origin = ORIGINS.get(random.nextInt(ORIGINS.size()));
            receive(replica, origin, random.nextLong(1, 1L << 40), key, random.nextInt(4) == 0 ? null : VALUE);
        }
    }

    private static Sketch sketchOfACopy(Replica replica) {
        List<Version> versions = new ArrayList<>();
        replica.forEachEntry(entry -> versions.add(entry.version()));
        replica.histories()
                .forEach((origin, history) ->
                        history.listDormant().forEach(delete -> versions.add(new Version(delete.timestamp(), origin))));
        SketchKey.Hash hash = KEY.hash();
        Sketch sketch = new Sketch();
        for (Version version : versions) {
            long origin = hash.of(version.origin());
            sketch.add(new CodedSymbol(origin, version.timestamp(), hash.check(origin, version.timestamp()), 1));
        }
        return sketch;
    }

    @Test
    void symbolsOfAllWalksDescribeTheFirstMomentWhileTheReplicaChanges() {
        TestSeeds.each(SampleSize.of(1, 3), random -> {
            Replica replica = emptyReplica();
            IntStream.range(0, 40_000).forEach(step -> change(replica, random));
            Sketch expected = sketchOfACopy(replica);
            StateSketch sketch = new StateSketch(KEY, replica, Long.MAX_VALUE);

            int slices = 0;
            for (int piece = 0; piece < 20; piece++) {
                while (!sketch.computeSlice(500)) {
                    slices++;
                    IntStream.range(0, 2_000).forEach(step -> change(replica, random));
                }
                assertThat(sketch.next(500)).isEqualTo(expected.next(500));
            }

            assertThat(slices).isGreaterThan(2);
        });
    }

    private static Replica replicaWith(int keys, IntPredicate holds) {
        Replica replica = emptyReplica();
        NodeId origin = ORIGINS.get(0);
        List<Entry> entries = IntStream.rangeClosed(1, keys)
                .filter(holds)
                .mapToObj(key -> new Entry(Bytes.utf8("k" + key), VALUE, new Version(key, origin)))
                .toList();
        replica.apply(new Segment(origin, 0, keys, entries), Long.MAX_VALUE, new ArrayList<>());
        return replica;
    }

    /** Streams the peer's sketch until it is decoded or given up, and returns the most bytes that a slice allocated. */
    private static long compare(IncomingStateSketch incoming, Replica peer) {
        StateSketchReader reader = new StateSketchReader(incoming.request(), peer);
        long mostBytes = 0;
        while (!incoming.isDecoded() && !incoming.isHopeless()) {
            Message.StateSymbols piece = reader.next(0);
            boolean isComputed = false;
            while (!isComputed) {
                long before = Allocations.soFar();
                isComputed = incoming.computeSlice(piece);
                mostBytes = Math.max(mostBytes, Allocations.soFar() - before);
                assertThat(incoming.isDecoded()).as("before the piece is added").isFalse();
            }
            assertThat(incoming.add(piece)).isTrue();
        }
        return mostBytes;
    }

    @Test
    void thirtyThousandDifferencesAreDecodedInSmallSlices() {
        IncomingStateSketch incoming =
                new IncomingStateSketch("t", KEY, Long.MAX_VALUE, replicaWith(60_000, key -> key % 4 != 1));

        long mostBytes = compare(incoming, replicaWith(60_000, key -> key % 4 != 2));

        assertThat(incoming.versionsOnlyOnPeer().stream().map(HashedVersion::timestamp))
                .hasSize(15_000)
                .allMatch(timestamp -> timestamp % 4 == 1);
        assertThat(incoming.versionsOnlyLocal().stream().map(HashedVersion::timestamp))
                .hasSize(15_000)
                .allMatch(timestamp -> timestamp % 4 == 2);
        assertThat(mostBytes).isLessThan(3_000_000);
    }

    @Test
    void differencesThatWouldTakeTooMuchHeapAreGivenUp() {
        IncomingStateSketch incoming =
                new IncomingStateSketch("t", KEY, Long.MAX_VALUE, replicaWith(120_000, key -> key % 2 == 0));

        compare(incoming, replicaWith(120_000, key -> key % 2 == 1));

        assertThat(incoming.isHopeless()).isTrue();
        assertThat(incoming.isDecoded()).isFalse();
    }

    @Test
    void hashOfAnOriginIsItsHmac() throws GeneralSecurityException {
        for (String name : List.of("a", "zürich", "n".repeat(47), "n".repeat(48), "n".repeat(64))) {
            SketchKey key = new SketchKey(-name.length(), name.hashCode());
            Mac mac = Mac.getInstance("HmacSHA256");
            byte[] keyBytes = ByteBuffer.allocate(16)
                    .putLong(key.first())
                    .putLong(key.second())
                    .array();
            mac.init(new SecretKeySpec(keyBytes, "HmacSHA256"));
            mac.update(ByteBuffer.allocate(8).putLong(7).array());

            assertThat(key.hash().of(new NodeId(name, 7)))
                    .isEqualTo(ByteBuffer.wrap(mac.doFinal(name.getBytes(StandardCharsets.UTF_8)))
                            .getLong());
        }
    }
}
