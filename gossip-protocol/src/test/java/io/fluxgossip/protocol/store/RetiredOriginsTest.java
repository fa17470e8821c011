package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A departed origin without current entries is removed from the digest, but its watermark is kept. */
class RetiredOriginsTest {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId GONE = new NodeId("gone", 1);
    private static final NodeId Y = new NodeId("y", 1);

    private static final int MAX_ENTRY_BYTES = 10;

    private final Set<NodeId> present = new TreeSet<>(List.of(SELF, GONE, Y));
    private final Replica replica = replica();

    private Replica replica() {
        Limits limits = Limits.DEFAULT.withMaxEntryBytes(MAX_ENTRY_BYTES);
        return Replica.empty(TopicConfig.of("t").withLimits(limits), SELF);
    }

    @BeforeEach
    void setUpMembers() {
        setMembers(replica);
    }

    private void setMembers(Replica some) {
        some.setMembers(present::contains);
    }

    private static void receive(Replica some, NodeId origin, long after, long timestamp, @Nullable Bytes value) {
        receive(some, after, new Entry(Bytes.utf8("k"), value, new Version(timestamp, origin)));
    }

    private static void receive(Replica some, long after, Entry entry) {
        Segment segment = new Segment(entry.origin(), after, entry.timestamp(), List.of(entry));
        some.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    private void leave() {
        present.remove(GONE);
        replica.onMembersChanged(List.of(), List.of(GONE));
    }

    @Test
    void departedOriginIsListedWhileItHasCurrentEntries() {
        receive(replica, GONE, 0, 5, Bytes.EMPTY);
        leave();
        assertThat(replica.digest().watermarks()).containsOnlyKeys(GONE);
        receive(replica, Y, 0, 7, Bytes.EMPTY);
        assertThat(replica.digest().watermarks()).containsOnlyKeys(Y);
    }

    @Test
    void retiredOriginKeepsItsWatermark() {
        receive(replica, GONE, 0, 5, Bytes.EMPTY);
        receive(replica, Y, 0, 7, Bytes.EMPTY);
        leave();
        assertThat(replica.watermark(GONE)).isEqualTo(5);
        receive(replica, GONE, 5, 9, Bytes.EMPTY);
        assertThat(replica.digest().watermark(GONE)).as("no gap").isEqualTo(9);
    }

    @Test
    void returningOriginIsListedAgain() {
        receive(replica, GONE, 0, 5, Bytes.EMPTY);
        receive(replica, Y, 0, 7, Bytes.EMPTY);
        leave();
        present.add(GONE);
        replica.onMembersChanged(List.of(GONE), List.of());
        assertThat(replica.digest().watermark(GONE)).isEqualTo(5);
    }

    @Test
    void anOriginWhoseLastDeleteIsReplacedIsRetired() {
        receiveDormantTombstone(GONE, 5);
        leave();
        assertThat(replica.digest().watermarks()).containsOnlyKeys(GONE);
        receiveDormantTombstone(Y, 7);
        assertThat(replica.digest().watermarks()).containsOnlyKeys(Y);
    }

    /** Applies a delete of which only the hash of the key is sent. */
    private void receiveDormantTombstone(NodeId origin, long timestamp) {
        List<DormantTombstone> deleted = List.of(new DormantTombstone(1, timestamp));
        replica.apply(new Segment(origin, 0, timestamp, List.of(), deleted, 0), Long.MAX_VALUE, new ArrayList<>());
    }

    /** A node that opens and closes a topic all day would fill the digest. */
    @Test
    void onlyTheLatestEmptyHistoryOfAMemberIsListed() {
        NodeId second = GONE.nextHistory();
        NodeId third = second.nextHistory();
        present.addAll(List.of(second, third));
        receive(replica, GONE, 0, 5, Bytes.EMPTY);
        receive(replica, second, 0, 7, Bytes.EMPTY);
        assertThat(replica.digest().watermarks()).containsOnlyKeys(second);
        receive(replica, third, 0, 9, Bytes.EMPTY);
        receive(replica, Y, 0, 11, Bytes.EMPTY);
        assertThat(replica.digest().watermarks()).containsOnlyKeys(third, Y);
        assertThat(replica.watermark(second)).isEqualTo(7);
        present.removeAll(List.of(GONE, second, third));
        replica.onMembersChanged(List.of(), List.of(GONE));
        assertThat(replica.digest().watermarks()).containsOnlyKeys(Y);
        present.addAll(List.of(GONE, second, third));
        replica.onMembersChanged(List.of(GONE), List.of());
        assertThat(replica.digest().watermarks()).containsOnlyKeys(third, Y);
    }

    /** Otherwise the refused entry would not be requested when there is room. */
    @Test
    void departedOriginWithARefusedEntryIsListed() {
        receive(replica, 0, new Entry(Bytes.utf8("other"), Bytes.utf8("too large by far"), new Version(5, GONE)));
        receive(replica, GONE, 5, 6, Bytes.EMPTY);
        receive(replica, Y, 0, 7, Bytes.EMPTY);
        leave();
        assertThat(replica.digest().watermark(GONE)).isEqualTo(4);
    }

    @Test
    void originWithOnlyRefusedEntriesIsKeptUntilTheyAreSuperseded() {
        present.remove(GONE);
        receive(replica, GONE, 0, 5, Bytes.utf8("too large by far"));
        assertThat(replica.histories()).containsOnlyKeys(GONE);
        receive(replica, Y, 0, 7, Bytes.EMPTY);
        assertThat(replica.histories()).containsOnlyKeys(Y);
    }

    /** Otherwise a peer that invents origins could fill the memory of a node whose topic is full. */
    @Test
    void departedOriginsWithOnlyRefusedEntriesAreCapped() {
        for (int i = 0; i < 3_000; i++) {
            NodeId ghost = new NodeId("ghost " + i, 1);
            receive(replica, 0, new Entry(Bytes.utf8("too large " + i), Bytes.EMPTY, new Version(5, ghost)));
        }
        assertThat(replica.histories()).hasSizeLessThan(1_100);
        receive(replica, Y, 0, 7, Bytes.EMPTY);
        assertThat(replica.digest().watermark(Y)).isEqualTo(7);
    }

    /** The peer may hold later writes to the same keys that this node does not know. */
    @Test
    void peerThatOmitsADepartedOriginIsExpectedToKnowItsWrites() {
        receive(replica, GONE, 0, 5, Bytes.EMPTY);
        assertThat(replica.expectedPeerState().expectedSum(Digest.EMPTY)).hasValue(0);
        leave();
        assertThat(replica.expectedPeerState().expectedSum(Digest.EMPTY))
                .hasValue(replica.fingerprint().state());
    }

    /** Retires origins whose names are in the opposite order of their age, and returns them, oldest first. */
    private List<NodeId> retireOneAfterTheOther() {
        List<NodeId> origins = IntStream.range(0, 100)
                .mapToObj(i -> new NodeId("pod-" + (999 - i), 1))
                .toList();
        origins.forEach(
                origin -> replica.apply(new Segment(origin, 0, 1, List.of()), Long.MAX_VALUE, new ArrayList<>()));
        assertThat(replica.recentlyRetired()).isEqualTo(origins);
        return origins;
    }

    @Test
    void newNodeIsSentTheRetiredOriginsOldestFirst() {
        List<NodeId> origins = retireOneAfterTheOther();

        assertThat(replica.rangesOutsideTheDigest(new Budget(1 << 20)))
                .map(Segment::origin)
                .isEqualTo(origins);
    }

    @Test
    void journalRestoresTheOrderOfRetirement() {
        List<NodeId> origins = retireOneAfterTheOther();
        JournalReader reader = new JournalReader(new NodeId("self", 2));

        new JournalCursor("t", replica, millis -> millis).copyTo(reader, 0, 0);

        assertThat(reader.replica().recentlyRetired()).isEqualTo(origins);
    }
}
