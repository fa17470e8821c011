package io.fluxgossip.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The transitions of an observer's doubt whether the members still hold the writes of a departed node. */
class ObserverPruningTest {

    private static final NodeId SELF = new NodeId("observer", 1);
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);
    private static final NodeId GONE = new NodeId("gone", 1);
    private static final List<NodeId> BOTH = List.of(A, B);

    private final CoreContext context = new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1));
    private final Replica replica = Replica.empty(TopicConfig.of("t"), SELF);
    private final ObserverPruning observerPruning;

    ObserverPruningTest() {
        context.begin(TwoCores.NOW);
        context.becomeObserver();
        Peers peers = new Peers(SELF);
        peers.set(LiveView.of(BOTH), TwoCores.NOW);
        observerPruning = new OpenTopic(context, peers, TopicConfig.of("t"), replica, List.of()).observerPruning();
        replica.apply(TwoCores.segment(GONE, 0, 5, "first"), Long.MAX_VALUE, new ArrayList<>());
        replica.apply(TwoCores.segment(GONE, 5, 9, "second"), Long.MAX_VALUE, new ArrayList<>());
    }

    /** Reports a member's watermark of the departed node, and returns the members to compare with next. */
    private List<NodeId> report(NodeId member, long watermark, List<NodeId> connected) {
        return observerPruning.onDigest(member, watermark == 0 ? Digest.EMPTY : Digest.of(GONE, watermark), connected);
    }

    private List<NodeId> lackFor(long millis, List<NodeId> connected) {
        report(A, 0, connected);
        context.begin(context.nowMillis() + millis);
        return report(A, 0, connected);
    }

    @Test
    void doubtBeginsWhenWritesHaveBeenLackedForThreeSeconds() {
        assertThat(lackFor(2_999, BOTH)).isEmpty();
        assertThat(lackFor(1, BOTH)).isEqualTo(BOTH);
    }

    @Test
    void doubtBeginsAfterThirtySecondsIfAHolderIsNotConnected() {
        assertThat(lackFor(29_999, List.of(A))).isEmpty();
        assertThat(lackFor(1, List.of(A))).containsExactly(A);
    }

    @Test
    void writesAreRemovedWhenEachHolderHasLackedThemTwice() {
        lackFor(3_000, BOTH);
        assertThat(report(A, 0, BOTH)).isEmpty();
        assertThat(report(B, 0, BOTH)).containsExactly(B);
        assertThat(replica.size()).isEqualTo(2);

        assertThat(report(B, 0, BOTH)).isEmpty();
        assertThat(replica.size()).isZero();
    }

    @Test
    void historyIsCutBackOnlyAsFarAsAllHoldersLackIt() {
        lackFor(3_000, BOTH);
        report(B, 5, BOTH);
        report(B, 5, BOTH);
        report(A, 0, BOTH);

        assertThat(replica.keys()).toIterable().containsExactly(Bytes.utf8("first"));
    }

    @Test
    void oneHolderWithTheWritesSettlesTheDoubt() {
        lackFor(3_000, BOTH);

        assertThat(report(B, 9, BOTH)).isEmpty();
        assertThat(report(A, 0, BOTH)).isEmpty();
        assertThat(report(B, 0, BOTH)).isEmpty();
        assertThat(replica.size()).isEqualTo(2);
    }

    @Test
    void comparisonsOfAnExpiredDoubtDoNotCount() {
        lackFor(3_000, BOTH);
        report(A, 0, BOTH);
        report(B, 0, BOTH);
        context.begin(context.nowMillis() + 5_000);

        assertThat(report(B, 0, BOTH)).isEqualTo(BOTH);
        assertThat(replica.size()).isEqualTo(2);
    }
}
