package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.context.Timer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A peer holds histories of origins that this node does not know. They are requested, and the peer is not treated as
 * equal.
 */
class UnknownOriginTest {

    private final NodeId x = new NodeId("x", 1);

    /** The newest write of the origin is always in flight, and this node does not know the origin's name. */
    @ParameterizedTest
    @EnumSource
    void continuouslyWritingUnknownOriginIsStillFetched(Reconciliation form) {
        TwoCores pair =
                TwoCores.amongThree(TopicConfig.of("t").withMode(Mode.sync()).withReconciliation(form));
        pair.coreA.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "both", 60));
        pair.coreB.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "both", 60));
        long last = 0;
        for (int i = 0; i < 60; i++) {
            pair.now += TwoCores.SECOND;
            long timestamp = pair.now << Version.COUNTER_BITS;
            pair.coreB.receive(pair.now, pair.c, TwoCores.push("t", TwoCores.segment(x, last, timestamp, "k" + i)));
            last = timestamp;
            pair.deliverAll(pair.coreA.fired(pair.now, TwoCores.ROUND));
            pair.deliverAll(pair.coreA.fired(pair.now, Timer.of(Timer.Kind.MISSING_UPDATES, "t")));
            pair.deliverAll(pair.coreA.fired(pair.now, Timer.of(Timer.Kind.RETRY, pair.b, 1)));
        }
        assertThat(pair.coreA.replica("t").get(Bytes.utf8("k0"))).isNotNull();
    }

    /** The history of the unknown origin may contain another write to the deleted key. */
    @Test
    void tombstoneIsKeptWhilePeerHoldsUnknownOrigins() {
        TwoCores pair = TwoCores.amongThree(TopicConfig.of("t")
                .withMode(Mode.async(Duration.ofSeconds(1)))
                .withReconciliation(Reconciliation.sketch())
                .withExchanges(Exchanges.PUSH));
        pair.coreA.setMembers(pair.now, LiveView.of(List.of(pair.a, pair.b)));
        pair.coreA.write(pair.now, "t", Bytes.utf8("k"), Bytes.utf8("v"));
        pair.coreA.write(pair.now + 1, "t", Bytes.utf8("k"), null);
        pair.now += TwoCores.SECOND;
        pair.deliverAll(pair.coreA.leave(pair.now));
        pair.coreB.receive(
                pair.now,
                pair.c,
                TwoCores.push("t", TwoCores.segment(x, 0, (TwoCores.NOW - 5) << Version.COUNTER_BITS, "k9")));
        pair.now += TwoCores.SECOND;
        pair.deliverAll(pair.coreA.fired(pair.now, TwoCores.ROUND));
        pair.now += TwoCores.SECOND;
        pair.coreA.fired(pair.now, Timer.of(Timer.Kind.GARBAGE_COLLECTION, "t"));
        assertThat(pair.coreA.replica("t").tombstones()).isOne();
    }
}
