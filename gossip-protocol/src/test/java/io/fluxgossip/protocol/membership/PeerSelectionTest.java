package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.model.internal.NodeConfig.Selection;
import io.fluxgossip.protocol.context.CoreContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each peer is selected once per pass, and selection rarely opens a connection beyond the limit. */
class PeerSelectionTest {

    private static final NodeId SELF = MembershipFixture.id("self");
    private static final List<NodeId> OTHERS =
            IntStream.range(0, 10).mapToObj(i -> MembershipFixture.id("n" + i)).toList();

    private final Peers peers = new Peers(SELF);
    private final Set<NodeId> connected = new HashSet<>();
    private boolean hasRoom = true;

    private final PeerSelection selection = selection(Selection.SHUFFLED);

    private PeerSelection selection(Selection kind) {
        CoreContext context = new CoreContext(NodeConfig.of(SELF).withSelection(kind), new SplittableRandom(1));
        return new PeerSelection(context, peers, new KnownNodes(SELF), new PeerSelection.Connections() {
            @Override
            public boolean isConnected(NodeId peer) {
                return connected.contains(peer);
            }

            @Override
            public boolean hasRoom() {
                return hasRoom;
            }

            @Override
            public boolean isKept(NodeId peer) {
                return connected.contains(peer);
            }
        });
    }

    private void members(List<NodeId> others) {
        List<NodeId> all = new ArrayList<>(others);
        all.add(SELF);
        peers.set(LiveView.of(all), 0);
    }

    private static List<NodeId> next(PeerSelection selection, int count) {
        return IntStream.range(0, count).mapToObj(i -> selection.next()).toList();
    }

    @Test
    void noPeerIsSelectedWithoutMembers() {
        assertThat(selection.next()).isNull();
    }

    @Test
    void eachPeerIsSelectedOncePerPassAndNewMembersInTheNext() {
        members(OTHERS.subList(0, 9));
        assertThat(next(selection, 9)).containsExactlyInAnyOrderElementsOf(OTHERS.subList(0, 9));
        List<NodeId> second = next(selection, 4);
        members(OTHERS);
        second = new ArrayList<>(second);
        second.addAll(next(selection, 5));
        assertThat(second).containsExactlyInAnyOrderElementsOf(OTHERS.subList(0, 9));
        assertThat(next(selection, 10)).containsExactlyInAnyOrderElementsOf(OTHERS);
    }

    @Test
    void departedPeerIsSkipped() {
        members(OTHERS);
        next(selection, 1);
        members(OTHERS.subList(0, 3));
        assertThat(next(selection, 20)).isSubsetOf(OTHERS.subList(0, 3));
    }

    @Test
    void atConnectionLimitOnlyEveryTwentiethRoundMayDial() {
        members(OTHERS);
        connected.addAll(OTHERS.subList(0, 2));
        hasRoom = false;
        List<NodeId> rounds = next(selection, 200);
        long dialled = rounds.stream().filter(peer -> !connected.contains(peer)).count();
        assertThat(dialled).isBetween(5L, 10L);
        for (int from = 0; from + 19 <= rounds.size(); from++) {
            assertThat(rounds.subList(from, from + 19))
                    .filteredOn(peer -> !connected.contains(peer))
                    .hasSizeLessThan(2);
        }
    }

    @Test
    void peerIsSelectedEvenIfNoneIsConnectedAtTheLimit() {
        members(OTHERS);
        hasRoom = false;
        assertThat(next(selection, 30)).doesNotContainNull();
    }

    @Test
    void uniformSelectionRepeatsPeersAndEventuallyCoversAll() {
        members(OTHERS);
        PeerSelection uniform = selection(Selection.UNIFORM);
        assertThat(new HashSet<>(next(uniform, 10))).hasSizeLessThan(10);
        assertThat(next(uniform, 200)).containsAll(OTHERS);
    }
}
