package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The core keeps a bounded number of expiry timers. */
class ExpiryTimersTest {

    private static final String TOPIC = "t";
    private static final long DAY_MILLIS = 86_400_000;

    private final NodeId self = new NodeId("n", 1);
    private final GossipCore core = new GossipCore(NodeConfig.of(self), new SplittableRandom(1));
    private final List<Timer> armed = new ArrayList<>();
    private long now = TwoCores.NOW;

    private void recordExpiryTimers(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Arm arm && arm.timer().kind() == Timer.Kind.EXPIRY) {
                armed.add(arm.timer());
            }
        }
    }

    private void put(String key, long ttlMillis) {
        recordExpiryTimers(
                core.write(now, TOPIC, new PendingWrite(Bytes.utf8(key), Bytes.EMPTY, Lease.of(ttlMillis, false), null))
                        .effects());
    }

    /** A short-lived value must not leave an extra timer behind while a long-lived value is held. */
    @Test
    void repeatedShortLivedValuesDoNotAccumulateTimers() {
        core.open(now, TopicConfig.of(TOPIC), Replica.empty(TopicConfig.of(TOPIC), self));
        put("long", DAY_MILLIS);
        for (int i = 0; i < 1_000; i++) {
            put("short", 1_000);
            Timer next =
                    armed.stream().min(Comparator.comparingLong(Timer::number)).orElseThrow();
            armed.remove(next);
            now = next.number();
            recordExpiryTimers(core.fired(now, next));
            assertThat(core.replica(TOPIC).size()).isEqualTo(1);
            assertThat(armed).hasSizeLessThanOrEqualTo(2);
        }
    }
}
