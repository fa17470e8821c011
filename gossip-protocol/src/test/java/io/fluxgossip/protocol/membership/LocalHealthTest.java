package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A node that misses answers waits up to nine times as long for them. */
class LocalHealthTest {

    private final LocalHealth health =
            new LocalHealth(new CoreContext(NodeConfig.of(MembershipFixture.SELF), new SplittableRandom(1)));

    @Test
    void eachMissedAnswerAddsOneBaseTimeoutUpToALimit() {
        assertThat(health.scaled(500)).isEqualTo(500);
        health.worsen();
        health.worsen();
        assertThat(health.scaled(500)).isEqualTo(1_500);
        assertThat(health.scaled(8.0)).isEqualTo(24);
        for (int i = 0; i < 20; i++) {
            health.worsen();
        }
        assertThat(health.multiplier()).isEqualTo(8);
    }

    @Test
    void eachTimelyAnswerOffsetsOneMissedAnswer() {
        health.worsen();
        health.worsen();
        health.improve();
        assertThat(health.multiplier()).isOne();
        health.improve();
        health.improve();
        assertThat(health.multiplier()).isZero();
    }
}
