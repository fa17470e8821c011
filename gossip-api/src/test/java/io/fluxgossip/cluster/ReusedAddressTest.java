package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Member;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Detection;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that gets the address of a crashed member merges its cluster with that one only if they belong together. */
class ReusedAddressTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
            2,
            1,
            node -> node.seeds(Seeds.fixed(new Address("n1", 1)))
                    .detection(Detection.probing().withForgetAfter(Duration.ofMinutes(3))));

    private final GossipNode production = cluster.node("n1");
    private final Address reused = cluster.node("n2").address();
    private final GossipNode staging = cluster.add("staging-1", node -> node.seeds(Seeds.none()));

    /** Returns the members of production, two minutes after a node with this name has started at the address. */
    private List<String> membersAfterReuse(int secondsLater, String name, Seeds seeds) {
        cluster.advance(Duration.ofSeconds(5));
        cluster.crash("n2");
        cluster.advance(Duration.ofSeconds(secondsLater));
        assertThat(cluster.restart("n2", node -> node.name(name).seeds(seeds)).address())
                .isEqualTo(reused);
        cluster.advance(Duration.ofMinutes(2));
        return production.currentMembers().stream().map(Member::name).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 30, 300})
    void strangerFromAnotherClusterStaysApart(int secondsLater) {
        assertThat(membersAfterReuse(secondsLater, "staging-2", Seeds.fixed(staging.address())))
                .isEmpty();
        assertThat(staging.currentMembers()).extracting(Member::name).containsExactly("staging-2");
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 300})
    void knownNameStaysApart(int secondsLater) {
        assertThat(membersAfterReuse(secondsLater, "n2", Seeds.fixed(staging.address())))
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void forgottenAddressOfAStrangerIsDialledRarelyButNotGivenUp() {
        membersAfterReuse(300, "staging-2", Seeds.fixed(staging.address()));
        long before = cluster.counts("n1").failedDials();

        cluster.advance(Duration.ofHours(1));
        assertThat(cluster.counts("n1").failedDials() - before).isEqualTo(2);

        cluster.crash("staging-1");
        cluster.crash("n2");
        cluster.restart("n2", node -> node.seeds(Seeds.none()));
        cluster.advance(Duration.ofMinutes(15));
        assertThat(production.currentMembers()).extracting(Member::name).containsExactly("n2");
    }

    @Test
    void loneNodeWithoutSeedsIsFound() {
        assertThat(membersAfterReuse(30, "new", Seeds.none())).containsExactly("new");
    }

    @Test
    void loneNodeThatIsItsOwnSeedStaysApart() {
        assertThat(membersAfterReuse(30, "new", Seeds.fixed(reused))).isEmpty();
    }

    @Test
    void seedMerges() {
        cluster.add("n3", node -> node.seeds(Seeds.fixed(reused)));

        assertThat(membersAfterReuse(30, "staging-2", Seeds.fixed(staging.address())))
                .contains("staging-1", "staging-2");
    }

    @Test
    void nodeThatSharesAMemberMerges() {
        Address shared = cluster.add("n3", node -> node.seeds(Seeds.fixed(production.address())))
                .address();
        cluster.advance(Duration.ofSeconds(5));
        cluster.cut(List.of("n1"), List.of("n3"));

        assertThat(membersAfterReuse(60, "new", Seeds.fixed(shared))).contains("new");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, false", "30, false", "2, true"})
    void nodeThatRestartsWhileItsOnlySeedIsDownRejoins(int secondsLater, boolean isSeedSilent) {
        TopicSpec<String, String> spec = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
        cluster.runUntil(() -> production.currentHealth().state() == Health.State.UP);
        GossipNode survivor = cluster.add("n3");
        survivor.topic(spec).put("checkout", "off").subscribe();
        cluster.advance(Duration.ofSeconds(5));
        if (isSeedSilent) {
            cluster.cutSilently(List.of("n1"), List.of("n2", "n3"));
        } else {
            cluster.runUntil(production.leave().toFuture()::isDone);
        }
        cluster.crash("n2");
        cluster.advance(Duration.ofSeconds(secondsLater));

        Topic<String, String> flags =
                cluster.restart("n2", node -> node.name("restarted")).topic(spec);
        cluster.runUntil(flags.ready().toFuture()::isDone);

        assertThat(flags.get("checkout")).isEqualTo("off");
    }
}
