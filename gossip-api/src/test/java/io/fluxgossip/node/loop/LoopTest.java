package io.fluxgossip.node.loop;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.NodeId;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The assertions about the thread that runs the loop. */
class LoopTest {

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Loop loop = new Loop(new NodeId("self", 1), time, time, () -> {}, () -> {});

    @Test
    void callFromAThreadThatDoesNotRunTheLoopFailsAnAssertion() {
        assertThatThrownBy(loop::requestStatusCheck).isInstanceOf(AssertionError.class);
    }

    @Test
    void callWithinTheLoopPasses() {
        loop.run(loop::requestStatusCheck);

        assertThatCode(loop::assertNoFailure).doesNotThrowAnyException();
    }

    @Test
    void assertionThatFailsInATaskIsKeptForTheTest() {
        Loop other = new Loop(new NodeId("other", 1), time, time, () -> {}, () -> {});

        loop.run(other::requestStatusCheck);

        assertThatThrownBy(loop::assertNoFailure).isInstanceOf(AssertionError.class);
    }
}
