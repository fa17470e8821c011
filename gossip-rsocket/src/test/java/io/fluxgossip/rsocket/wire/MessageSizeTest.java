package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.rsocket.wire.Frame.Tell;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the message size that the core computes equals the size on the wire. */
class MessageSizeTest {

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"HELLO", "WELCOME", "REFUSAL", "CHALLENGE", "PROOF"})
    void theSizeOfAMessageIsTheLengthOfItsFrame(Kind kind) {
        TestSeeds.each(1_000, random -> {
            Tell frame = (Tell) kind.any(random);
            assertThat(WireSize.bytesOf(frame.message())).isEqualTo(Wire.bytes(frame).length);
        });
    }
}
