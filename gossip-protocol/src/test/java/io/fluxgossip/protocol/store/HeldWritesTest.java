package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A replica confirms only the writes that it holds, since a node that leaves gives up its copy after that. */
class HeldWritesTest {

    private static final NodeId X = new NodeId("x", 1);

    private final Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
    private final HeldWrites held = replica.heldWrites();

    private static long hash(String key) {
        return Bytes.utf8(key).longHash();
    }

    private static HashedWrite value(String key, long timestamp) {
        return new HashedWrite(hash(key), new Version(timestamp, X), /* ended= */ false);
    }

    private static HashedWrite delete(String key, long timestamp) {
        return new HashedWrite(hash(key), new Version(timestamp, X), /* ended= */ true);
    }

    private Entry receiveValue(String key, long timestamp) {
        Entry entry = new Entry(Bytes.utf8(key), Bytes.utf8("v"), new Version(timestamp, X));
        replica.apply(new Segment(X, timestamp - 1, timestamp, List.of(entry)), Long.MAX_VALUE, new ArrayList<>());
        return entry;
    }

    private void receiveDormantDelete(String key, long timestamp) {
        List<DormantTombstone> deleted = List.of(new DormantTombstone(hash(key), timestamp));
        replica.apply(
                new Segment(X, timestamp - 1, timestamp, List.of(), deleted, 0), Long.MAX_VALUE, new ArrayList<>());
    }

    @Test
    void writeIsHeldOnlyIfItsKeyHasTheSameOrANewerOne() {
        receiveValue("k", 5);

        assertThat(held.holds(value("k", 4))).isTrue();
        assertThat(held.holds(value("k", 5))).isTrue();
        assertThat(held.holds(value("k", 6))).isFalse();
        assertThat(held.holds(delete("k", 6))).isFalse();
        assertThat(held.holds(value("other", 4))).isFalse();
    }

    @Test
    void keyWithoutATraceConfirmsOnlyDeletesThatMayBePurged() {
        receiveDormantDelete("k", 5);
        replica.purgeUpTo(5);

        assertThat(held.purgedDeleteOf(hash("k"))).isEqualTo(new Version(5, X));
        assertThat(held.holds(delete("k", 5))).isTrue();
        assertThat(held.holds(delete("k", 6))).isFalse();
        assertThat(held.holds(value("other", 4))).isFalse();
    }

    @Test
    void valueIsHeldAfterItHasExpiredAndMembersAreAskedForItsEnd() {
        Entry entry = receiveValue("k", 5);
        assertThat(held.toHashedWrite(hash("k"), entry.version())).isEqualTo(value("k", 5));
        assertThat(held.hasEndedBy(hash("k"), entry.writtenMillis())).isFalse();

        replica.expire(entry);

        assertThat(held.holds(value("k", 5))).isTrue();
        assertThat(held.toHashedWrite(hash("k"), entry.version())).isEqualTo(delete("k", 5));
        assertThat(held.hasEndedBy(hash("k"), entry.writtenMillis())).isTrue();
        assertThat(held.lastWriterOf(hash("k"))).isEqualTo(X);
    }

    @Test
    void rangeListsItsValuesAndDeletes() {
        receiveValue("kept", 1);
        receiveDormantDelete("deleted", 2);
        long position = KeyRanges.positionOf(hash("kept"));

        assertThat(held.lastWritesBetween(0, KeyRanges.POSITIONS))
                .containsExactlyInAnyOrder(value("kept", 1), delete("deleted", 2));
        assertThat(held.lastWritesBetween(position, position + 1)).containsExactly(value("kept", 1));
        assertThat(held.lastWritesBetween(position - 1, position)).isEmpty();
        assertThat(held.keyHashOf(new Version(2, X))).hasValue(hash("deleted"));
    }

    @Test
    void writeAfterAGapIsRequiredWhileItsOriginIsPresent() {
        receiveValue("a", 1);
        receiveValue("b", 5);
        assertThat(held.lastTimestampOf(X)).isEqualTo(5);
        assertThat(held.requiredWatermarks()).isEqualTo(Digest.of(X, 5));

        replica.setMembers(JournalReader.NO_MEMBERS);
        assertThat(held.requiredWatermarks()).isEqualTo(Digest.of(X, 1));
    }

    @Test
    void valuesAndDeletesAfterAMarkAreListed() {
        receiveValue("before", 1);
        long mark = held.writtenKeys().mark();
        receiveValue("a", 2);
        receiveDormantDelete("b", 3);
        receiveValue("c", 4);

        List<Long> written = new ArrayList<>();
        assertThat(held.writtenKeys().forEachSince(mark, written::add)).isTrue();
        assertThat(written).containsExactly(hash("a"), hash("b"), hash("c"));
    }

    @Test
    void markThatIsOlderThanTheLogListsNothing() {
        WrittenKeys log = held.writtenKeys();
        long first = log.mark();
        log.add(-1);
        long second = log.mark();
        List<Long> later = LongStream.range(0, 32_768).boxed().toList();
        later.forEach(log::add);

        List<Long> written = new ArrayList<>();
        assertThat(log.forEachSince(first, written::add)).isFalse();
        assertThat(log.forEachSince(second, written::add)).isTrue();
        assertThat(written).isEqualTo(later);
    }

    @Test
    void payloadOfAKeyIsItsKeyAndValueAndZeroWithoutAnEntry() {
        receiveValue("key", 5);

        assertThat(held.payloadBytesOf(hash("key"))).isEqualTo(4);
        assertThat(held.payloadBytesOf(hash("other"))).isZero();
    }
}
