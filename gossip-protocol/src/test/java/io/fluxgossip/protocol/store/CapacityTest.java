package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.Occupancy;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Capacity.Limit;
import io.fluxgossip.protocol.store.Capacity.Need;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which entries fit into a replica of 4 keys and 1,000 bytes, and what it remembers of those that did not. */
class CapacityTest {

    private static final NodeId PEER = new NodeId("peer", 1);
    private static final Limits LIMITS =
            Limits.DEFAULT.withMaxKeys(4).withMaxEntryBytes(900).withMaxBytes(1_000);

    private static final TopicConfig TOPIC = TopicConfig.of("t").withLimits(LIMITS);
    private static final NodeId SELF = new NodeId("self", 1);

    private Replica replica = Replica.empty(TOPIC, SELF);
    private Capacity capacity = replica.capacity();
    private long timestamp;

    /** Opens the entries so far with other settings, as a restart does. */
    private void reopenWith(TopicConfig config) {
        reopenWith(config, EntryRules.VALUES);
    }

    private void reopenWith(TopicConfig config, EntryRules rules) {
        replica = new Replica(config, SELF, rules, replica.keyIndex());
        capacity = replica.capacity();
    }

    private static Bytes value(int payloadBytes) {
        return Bytes.wrap(new byte[payloadBytes - 1]);
    }

    /** Receives an entry for each letter, and returns how many are applied. */
    private int receive(String keys, int payloadBytes) {
        int applied = 0;
        for (int i = 0; i < keys.length(); i++) {
            timestamp++;
            Entry entry = new Entry(
                    Bytes.utf8(keys.substring(i, i + 1)), value(payloadBytes), new Version(timestamp, PEER), 0);
            applied += replica.apply(
                            new Segment(PEER, timestamp - 1, timestamp, List.of(entry)),
                            Long.MAX_VALUE,
                            new ArrayList<>())
                    .applied();
        }
        return applied;
    }

    private void limitHeap(long bytes) {
        replica.capacity().chargeTo(new HeapBudget(bytes), HeapBudget.Kind.VALUE);
    }

    private void write(String key, int payloadBytes) {
        capacity.check(new PendingWrite(Bytes.utf8(key), value(payloadBytes)));
    }

    @Test
    void valueNeedsOnlyWhatItAddsToThatOfItsKey() {
        receive("a", 100);

        assertThat(capacity.needOf(Bytes.utf8("b"), 100)).isEqualTo(new Need(1, 100, 252));
        assertThat(capacity.needOf(Bytes.utf8("a"), 130)).isEqualTo(new Need(0, 30, 30));
        assertThat(capacity.needOf(Bytes.utf8("a"), 99)).isEqualTo(Need.NONE);
        assertThat(new Need(1, 2, 3).plus(new Need(10, 20, 30)).times(2)).isEqualTo(new Need(22, 44, 66));
    }

    /** Of a budget of 640 bytes, new keys may use 600 and existing ones 620. */
    @ParameterizedTest
    @CsvSource({
        "9999, a, 900, MAX_ENTRY_BYTES",
        "9999, b, 800, MAX_BYTES",
        "640, b, 96, HEAP_BUDGET",
        "640, a, 468, HEAP_BUDGET"
    })
    void writeFitsUpToTheByteAndItsRefusalNamesTheLimit(long heap, String key, int largest, Limit limit) {
        limitHeap(heap);
        receive("a", 200);

        write(key, largest);

        assertThatThrownBy(() -> write(key, largest + 1)).isInstanceOf(WriteRefusedException.class);
        assertThat(capacity.limitOfLastRefusedWrite()).isEqualTo(limit);
        assertThat(capacity.describe(limit)).contains(limit.setting() + ")");
    }

    @Test
    void topicBeyondItsLimitsStillAcceptsWritesThatNeedNoRoom() {
        receive("abcd", 250);
        reopenWith(TOPIC.withLimits(LIMITS.withMaxKeys(1).withMaxBytes(900)));
        limitHeap(100);

        assertThat(capacity.fits(Need.NONE)).isTrue();
        assertThat(capacity.fits(new Need(1, 0, 0))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "abc, 10, 0.75, true, false",
        "abcd, 10, 1, false, false",
        "a, 500, 0.5, true, false",
        "a, 501, 0.501, true, true",
        "ab, 500, 1, false, true"
    })
    void fullnessIsThatOfTheTightestLimit(String keys, int bytes, double share, boolean hasRoom, boolean isHalfFull) {
        receive(keys, bytes);

        assertThat(capacity.usedShare()).isEqualTo(share);
        assertThat(capacity.hasRoom()).isEqualTo(hasRoom);
        assertThat(capacity.isHalfFull()).isEqualTo(isHalfFull);
        assertThat(capacity.isHeapNearlyFull()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"9999, 1000", "640, 488"})
    void entryFitsAloneWithinMaxBytesAndTheWholeBudget(long heap, int largest) {
        limitHeap(heap);

        assertThat(capacity.fitsAlone(largest)).isTrue();
        assertThat(capacity.fitsAlone(largest + 1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 1"})
    void receivedEntriesFitAsOnAnEqualNodeUnlessTheTopicIsPartial(boolean isPartial, int held) {
        limitHeap(640);
        reopenWith(TOPIC.withPartial(isPartial));

        assertThat(receive("abc", 200)).isEqualTo(held);

        assertThat(capacity.isHeapNearlyFull()).isEqualTo(!isPartial);
        assertThat(capacity.occupancy()).isEqualTo(new Occupancy(held, 200L * held, isPartial ? 352 : 620));
        assertThat(capacity.allows(new Occupancy(99, 9_999, 620))).isTrue();
        assertThat(capacity.allows(new Occupancy(0, 0, 621))).isFalse();
    }

    @Test
    void roomForRefusedEntriesIsJudgedByTheSmallest() {
        reopenWith(TOPIC.withPartial(true));
        receive("a", 900);
        assertThat(receive("bb", 400) + receive("c", 200) + receive("d", 300)).isZero();
        assertThat(capacity.refusedKeys()).isEqualTo(3);
        assertThat(capacity.hasRoomForRefused(1)).isFalse();

        receive("a", 600);

        assertThat(capacity.hasRoomForRefused(2)).isTrue();
        assertThat(capacity.hasRoomForRefused(3)).isFalse();
    }

    @Test
    void exceededLimitsAreNamedAndComparedWithAMemberUntilTheyAreForgotten() {
        reopenWith(TOPIC.withPartial(true));
        receive("abcde", 250);
        receive("a", 251);

        assertThat(capacity.describeExceededLimits()).isEqualTo("4 keys (maxKeys), and 1000 bytes (maxBytes)");
        assertThat(capacity.allows(new Occupancy(4, 1_000, 0))).isTrue();
        assertThat(capacity.allows(new Occupancy(5, 1_000, 0))).isFalse();
        assertThat(capacity.allows(new Occupancy(4, 1_001, 0))).isFalse();

        capacity.forgetRefused();

        assertThat(capacity.hasRefusedForRoom()).isFalse();
        assertThat(capacity.describeExceededLimits()).contains("maxEntryBytes", "maxMessageBytes");
    }

    @Test
    void reasonOfARefusalNamesTheExceededLimitOnlyForAFullTopic() {
        reopenWith(TOPIC.withPartial(true));
        receive("abcde", 10);

        assertThat(MergeResult.Refusal.TOPIC_FULL.reason(capacity))
                .isEqualTo("there is no room within the limit of 4 keys (maxKeys)");
        assertThat(MergeResult.Refusal.CLOCK_AHEAD.reason(capacity))
                .contains("maxClockAhead")
                .doesNotContain("maxKeys");
    }

    @ParameterizedTest
    @CsvSource({"0, 10, 8", "1, 10, 12", "1, 500, 6"})
    void cellsThatReplaceOthersMayExceedTheLimitsByAFactorThatGrowsWithTheMembers(int peers, int bytes, int held) {
        reopenWith(TOPIC, EntryRules.ofCells(_ -> true, _ -> false));
        capacity.setPeerCount(peers);

        assertThat(receive("abcdefghijklmnop", bytes)).isEqualTo(held);
    }
}
