package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Detection;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** Tests the health states of real nodes. */
class HealthTest {

    private static final Detection FAST = Detection.probing().every(Duration.ofMillis(100));

    private static Queue<Health.State> healthOf(GossipNode node) {
        Queue<Health.State> states = new ConcurrentLinkedQueue<>();
        node.health().map(Health::state).subscribe(states::add);
        return states;
    }

    private static boolean isLast(Queue<Health.State> states, Health.State expected) {
        return states.stream()
                .reduce((one, next) -> next)
                .filter(expected::equals)
                .isPresent();
    }

    private static void awaitLast(Queue<Health.State> states, Health.State expected) {
        Await.until("health is " + expected, () -> isLast(states, expected));
    }

    @Test
    void aNodeJoinsIsUpIsIsolatedAndLeaves() {
        try (Cluster cluster = new Cluster()) {
            GossipNode first = cluster.start("first", spec -> spec.node(node -> node.detection(FAST)));
            GossipNode second = cluster.start("second", spec -> spec.node(node -> node.detection(FAST)));
            Queue<Health.State> health = healthOf(second);
            awaitLast(health, Health.State.UP);
            first.dispose();
            awaitLast(health, Health.State.ISOLATED);
            GossipNode back = cluster.start(
                    "third", spec -> spec.seeds(Seeds.fixed(second.address().toString())));
            awaitLast(health, Health.State.UP);
            Cluster.awaitMet(back, "second");
            second.leave().block(Cluster.LIMIT);
            awaitLast(health, Health.State.LEAVING);
            assertThat(health).endsWith(Health.State.ISOLATED, Health.State.UP, Health.State.LEAVING);
        }
    }

    /** A member that leaves gracefully does not make the remaining node isolated. */
    @Test
    void nodeStaysUpAfterLastOtherMemberLeaves() {
        try (Cluster cluster = new Cluster()) {
            GossipNode first = cluster.start("first");
            GossipNode second = cluster.start("second");
            Cluster.awaitMet(first, "second");
            Cluster.awaitMet(second, "first");
            Queue<Health.State> health = healthOf(second);
            awaitLast(health, Health.State.UP);
            Queue<MemberEvent> members = new ConcurrentLinkedQueue<>();
            second.members().subscribe(members::add);
            Await.until("the other one is seen", () -> !members.isEmpty());
            first.leave().block(Cluster.LIMIT);
            Await.until("the leave is reported", () -> members.stream().anyMatch(MemberEvent.Left.class::isInstance));
            assertThat(health).doesNotContain(Health.State.ISOLATED);
            awaitLast(health, Health.State.UP);
        }
    }
}
