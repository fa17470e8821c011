package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.LiveView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The set of peers, and the arrivals and departures between two views. */
class PeersTest {

    private static final NodeId SELF = MembershipFixture.id("d");

    private final Peers peers = new Peers(SELF);

    private static List<NodeId> ids(String... names) {
        return Stream.of(names).map(MembershipFixture::id).toList();
    }

    private static LiveView view(String... names) {
        return LiveView.of(ids(names));
    }

    @Test
    void viewChangeReportsArrivedAndDepartedPeers() {
        peers.set(view("b", "d", "f"), 0);
        assertThat(peers.all()).isEqualTo(ids("b", "f"));
        assertThat(peers.arrived()).isEqualTo(ids("b", "f"));
        assertThat(peers.departed()).isEmpty();
        peers.set(view("a", "d", "f", "g"), 0);
        assertThat(peers.arrived()).isEqualTo(ids("a", "g"));
        assertThat(peers.departed()).isEqualTo(ids("b"));
        peers.set(view("d"), 0);
        assertThat(peers.arrived()).isEmpty();
        assertThat(peers.departed()).isEqualTo(ids("a", "f", "g"));
    }

    @Test
    void anOriginIsPresentWhileItsNodeIs() {
        peers.set(view("a", "d"), 0);
        assertThat(peers.isPresent(MembershipFixture.id("a").nextHistory())).isTrue();
        assertThat(peers.isPresent(SELF.nextHistory())).isTrue();
        assertThat(peers.isPresent(MembershipFixture.id("b"))).isFalse();
    }

    @Test
    void nodesWithTheSameMembersHaveTheSameHash() {
        peers.set(view("a", "d"), 0);
        Peers others = new Peers(MembershipFixture.id("a"));
        others.set(view("a", "d"), 0);
        assertThat(peers.hash()).isEqualTo(others.hash());
        others.set(view("a", "b", "d"), 0);
        assertThat(peers.hash()).isNotEqualTo(others.hash());
        peers.set(view("a", "b", "d"), 0);
        assertThat(peers.hash()).isEqualTo(others.hash());
    }

    @Test
    void followingViewOmitsExcludedPeers() {
        peers.set(view("a", "b", "d"), 0);
        Peers readers = new Peers(SELF);
        readers.setTo(peers.all());
        assertThat(readers.all()).isEqualTo(peers.all());
        readers.setTo(
                peers.all().stream().filter(peer -> !peer.name().equals("a")).toList());
        assertThat(readers.all()).isEqualTo(ids("b"));
    }
}
