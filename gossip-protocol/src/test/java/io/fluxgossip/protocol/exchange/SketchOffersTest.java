package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.protocol.sketch.DigestSketchReader;
import io.fluxgossip.protocol.sketch.Sketch;
import org.junit.jupiter.api.Test;

/** A sketch is offered only while its symbols are smaller than the digest. */
class SketchOffersTest {

    @Test
    void sketchIsLimitedToThreeTenthsOfTheDigest() {
        assertThat(SketchOffers.maxSymbolsCheaperThanDigest(100, 100)).isEqualTo(30);
        assertThat(SketchOffers.maxSymbolsCheaperThanDigest(130, 100)).isEqualTo(30);
        assertThat(SketchOffers.maxSymbolsCheaperThanDigest(10, 10))
                .as("the first ones come anyway")
                .isEqualTo(5);
    }

    @Test
    void noSketchIsOfferedIfOriginCountDiffersByMoreThanThreeTenths() {
        assertThat(SketchOffers.maxSymbolsCheaperThanDigest(131, 100)).isZero();
        assertThat(SketchOffers.maxSymbolsCheaperThanDigest(69, 100)).isZero();
    }

    @Test
    void sketchIsLimitedToFourSymbolsPerOriginPlusTen() {
        assertThat(SketchOffers.maxSymbols(0)).isEqualTo(10);
        assertThat(SketchOffers.maxSymbols(100)).isEqualTo(410);
    }

    @Test
    void sketchThatStartsAgainBeginsWithMoreSymbolsOnlyForADistantPeer() {
        assertThat(firstSymbolsAfterRestart(600)).isGreaterThan(2 * SketchOffers.FIRST_SYMBOLS);
        assertThat(firstSymbolsAfterRestart(2)).isLessThanOrEqualTo(SketchOffers.FIRST_SYMBOLS);
    }

    private static int firstSymbolsAfterRestart(long roundTripMillis) {
        return new DigestSketchReader("t", new Sketch(), SketchOffers.maxSymbols(100), roundTripMillis)
                .next(0)
                .symbols()
                .size();
    }
}
