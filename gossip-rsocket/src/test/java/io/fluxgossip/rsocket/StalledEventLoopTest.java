package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.MemberStatus;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The time for which a node does not read its sockets does not count against its members. */
class StalledEventLoopTest {

    private final Cluster cluster = new Cluster();
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final InspectableTransport transport = new InspectableTransport(RSocketSpec.DEFAULT);
    private final GossipNode node = cluster.own(NodeSpec.of("test", "a")
            .timers(time)
            .start(transport)
            .blockOptional(Cluster.LIMIT)
            .orElseThrow());
    private final GossipNode member = cluster.start("b");
    private volatile boolean mayRead;

    @BeforeEach
    void stallEventLoop() {
        Await.until("the join", () -> !node.currentMembers().isEmpty());
        AtomicBoolean isStalled = new AtomicBoolean();
        transport.links().iterator().next().eventLoop().schedule(() -> {
            isStalled.set(true);
            while (!mayRead) {
                // The loop spins, since BlockHound forbids it to wait.
            }
        });
        Await.until("the stall", isStalled::get);
    }

    @AfterEach
    void close() {
        mayRead = true;
        cluster.close();
    }

    @Test
    void memberIsNotSuspectedWhileItsAnswersCannotBeRead() {
        time.advanceTimeBy(Duration.ofSeconds(30));

        assertThat(node.currentMembers()).extracting(Member::state).containsExactly(MemberStatus.ALIVE);
    }

    @Test
    void memberThatHasEndedMeanwhileFailsAfterTheStall() {
        member.dispose();
        time.advanceTimeBy(Duration.ofSeconds(30));

        mayRead = true;

        Await.until("the removal", () -> {
            time.advanceTimeBy(Duration.ofSeconds(1));
            return node.currentMembers().isEmpty();
        });
    }
}
