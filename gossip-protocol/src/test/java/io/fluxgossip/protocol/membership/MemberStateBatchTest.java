package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.WireSize;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How many member states travel with one message. */
class MemberStateBatchTest {

    private static int count(int deltaBytes) {
        MemberStateBatch batch = new MemberStateBatch(deltaBytes);
        int count = 0;
        while (batch.hasRoom()) {
            batch.put(MemberState.of(MembershipFixture.id("m" + (100 + count)), "", Map.of()));
            count++;
        }
        return count;
    }

    @Test
    void batchHoldsAtLeast16StatesAndUpTo64WithinHalfADelta() {
        int bytes = WireSize.member(MemberState.of(MembershipFixture.id("m100"), "", Map.of()));
        assertThat(count(1)).isEqualTo(16);
        assertThat(count(2 * 20 * bytes)).isEqualTo(20);
        assertThat(count(1 << 20)).isEqualTo(64);
    }

    @Test
    void batchKeepsOnlyTheLatestStatePerName() {
        MemberStateBatch batch = new MemberStateBatch(1 << 10);
        for (int i = 0; i < 1_000; i++) {
            batch.put(MembershipFixture.alive("a"));
        }
        MemberState last = MembershipFixture.alive("a").as(MemberStatus.SUSPECTED, MembershipFixture.SELF);
        batch.put(last);
        assertThat(batch.all()).containsExactly(last);
        assertThat(batch.hasRoom()).isTrue();
    }
}
