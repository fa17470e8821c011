package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Member;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.MemberStatus;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A node that does not read its sockets suspects its members as usual, except during a throttled start. */
class StalledEventLoopTest {

    private static final Duration SLOW_HANDSHAKE = Duration.ofSeconds(5);

    /** Longer than a probe, and shorter than the time for which a slow handshake counts. */
    private static final Duration STALL = Duration.ofSeconds(9);

    private final Cluster cluster = new Cluster();
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final InspectableTransport transport = new InspectableTransport(RSocketSpec.DEFAULT);
    private final GossipNode seed = cluster.start("seed");
    private volatile boolean mayRead;

    @AfterEach
    void close() {
        mayRead = true;
        cluster.close();
    }

    /** A singleton with a majority has to stop in this case, since the other members will declare the node failed. */
    @Test
    void memberIsSuspectedDuringAStall() {
        GossipNode node = join(Seeds.fixed(seed.address()));
        stallEventLoop();

        advanceUntil(
                "the suspicion",
                () -> node.currentMembers().stream().noneMatch(member -> member.state() == MemberStatus.ALIVE));
    }

    @Test
    @Tag("slow")
    void probeAfterASlowFirstConnectionGoesOnOnlyWhenTheStallHasEnded() {
        try (StallingProxy proxy = new StallingProxy(seed::address, SLOW_HANDSHAKE)) {
            GossipNode node = join(Seeds.fixed(proxy.address()));
            stallEventLoop();

            time.advanceTimeBy(STALL);

            assertThat(node.currentMembers()).extracting(Member::state).containsExactly(MemberStatus.ALIVE);
            seed.dispose();
            mayRead = true;
            advanceUntil("the removal", () -> node.currentMembers().isEmpty());
        }
    }

    private void advanceUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            time.advanceTimeBy(Duration.ofSeconds(1));
            return condition.getAsBoolean();
        });
    }

    private GossipNode join(Seeds seeds) {
        GossipNode node = cluster.own(NodeSpec.of("test", "a")
                .seeds(seeds)
                .timers(time)
                .start(transport)
                .blockOptional(Cluster.LIMIT)
                .orElseThrow());
        Await.until("the seed", () -> !node.currentMembers().isEmpty());
        Await.until("the join", () -> node.currentHealth().state() != Health.State.JOINING);
        return node;
    }

    private void stallEventLoop() {
        AtomicBoolean isStalled = new AtomicBoolean();
        transport.links().iterator().next().eventLoop().schedule(() -> {
            isStalled.set(true);
            while (!mayRead) {
                // The loop spins, since BlockHound forbids it to wait.
            }
        });
        Await.until("the stall", isStalled::get);
    }
}
