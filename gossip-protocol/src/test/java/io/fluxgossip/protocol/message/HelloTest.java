package io.fluxgossip.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a peer has to announce in its hello. */
class HelloTest {

    private final Hello own = new Hello("shop", Hello.PROTOCOL, MemberState.of(new NodeId("own", 1), "", Map.of()));

    private static Hello announcing(long generation, long bits) {
        NodeId peer = new NodeId("peer", generation);
        MemberState state =
                new MemberState(peer, 0, MemberStatus.ALIVE, peer, "", Map.of(), MemberState.Phase.JOINED, bits);
        return new Hello("shop", Hello.PROTOCOL, state);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 31, 127, 254})
    void memberThatLacksARequiredBitIsRefusedAsTooOld(long bits) {
        assertThat(own.refuses(announcing(1, bits))).hasValueSatisfying(refusal -> {
            assertThat(refusal.reason()).isEqualTo(Reason.PROTOCOL);
            assertThat(refusal).hasMessageContaining("peer runs a version of Flux Gossip that is too old");
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {255, 255 | 512, 255 | 1L << 40})
    void memberWithTheRequiredBitsIsAccepted(long bits) {
        assertThat(own.refuses(announcing(1, bits))).isEmpty();
    }

    @Test
    void visitorNeedsToAnnounceNothing() {
        assertThat(own.refuses(announcing(0, 0))).isEmpty();
    }
}
