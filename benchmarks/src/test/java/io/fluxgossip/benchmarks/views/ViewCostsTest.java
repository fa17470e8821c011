package io.fluxgossip.benchmarks.views;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A change that affects one row costs little, however many rows and subscribers there are. */
@Tag("long")
@Tag("virtual-time")
class ViewCostsTest {

    @ParameterizedTest
    @EnumSource
    void aChangeTakesAtMostTwoDecodesAnd16Kilobytes(ViewCosts.Pipeline pipeline) {
        ViewCosts.Row row = ViewCosts.measure(pipeline, ViewCosts.Encoding.TRIVIAL, 20_000, 1);
        assertThat(row.decodes()).isBetween(1.0, 2.0);
        assertThat(row.allocated()).isLessThan(16_000);
    }

    @Test
    void aThousandSubscribersShareTheDecodesOfAChange() {
        assertThat(ViewCosts.measure(ViewCosts.Pipeline.FILTER, ViewCosts.Encoding.TRIVIAL, 1_000, 1_000)
                        .decodes())
                .isBetween(1.0, 2.0);
    }
}
