package io.fluxgossip.benchmarks.caches;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.benchmarks.caches.CacheTrial.Figure;
import io.fluxgossip.benchmarks.libraries.CacheLibrary;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The benchmark of caches runs to its end. */
@Tag("long")
class CacheTrialTest {

    @Test
    void shortTrialHasHitsMissesAndDelays() throws IOException {
        Map<Figure, Double> figures = CacheTrial.measure(CacheLibrary.FLUX, 1_000, 500);

        assertThat(figures.get(Figure.HITS)).isStrictlyBetween(90.0, 100.0);
        assertThat(figures.get(Figure.MILLIS)).isNotNaN().isLessThanOrEqualTo(figures.get(Figure.P99_MILLIS));
    }
}
