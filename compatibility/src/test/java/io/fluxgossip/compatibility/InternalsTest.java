package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** A test of a baseline is left out only if a change of an internal class makes it fail. */
class InternalsTest {

    private final Internals internals = new Internals(Set.of("io.fluxgossip", "io.fluxgossip.model"));

    private boolean isLeftOut(Throwable failure) {
        return internals.haveCaused(failure, InternalsTest.class.getName()::equals);
    }

    @Test
    void missingInternalMethodIsLeftOutAlsoAsTheCauseOfAFailure() {
        Error missing = new NoSuchMethodError("'int io.fluxgossip.protocol.store.Replica.size()'");
        assertThat(isLeftOut(missing)).isTrue();
        assertThat(isLeftOut(new AssertionError("seed 1", missing))).isTrue();
    }

    @Test
    void missingPublicMethodFails() {
        assertThat(isLeftOut(new NoSuchMethodError("'io.fluxgossip.model.Version io.fluxgossip.Topic.version()'")))
                .isFalse();
    }

    @Test
    void failedCastToAnInternalClassIsLeftOutOnlyInATest() {
        ClassCastException cast = new ClassCastException("cannot be cast to class io.fluxgossip.node.topic.LocalTopic");
        assertThat(isLeftOut(cast)).isTrue();
        assertThat(internals.haveCaused(cast, type -> false)).isFalse();
    }

    @Test
    void otherErrorsThatNameAnInternalClassFail() {
        assertThat(isLeftOut(new AssertionError("expected io.fluxgossip.node.topic.LocalTopic@1")))
                .isFalse();
        assertThat(isLeftOut(new NoClassDefFoundError("Could not initialize class io.fluxgossip.node.Engine")))
                .isFalse();
    }
}
