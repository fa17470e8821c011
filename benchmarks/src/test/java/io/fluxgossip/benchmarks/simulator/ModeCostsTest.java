package io.fluxgossip.benchmarks.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Mode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The measurement behind the page on modes. */
@Tag("slow")
class ModeCostsTest {

    @Test
    void aWindowSavesBytesAndMessagesAtThePriceOfDelay() {
        ModeCosts.Load load = new ModeCosts.Load(3, 1, 100, 2);
        ModeCosts.Result atOnce = ModeCosts.measure(load, Mode.sync());
        ModeCosts.Result gathered = ModeCosts.measure(load, Mode.sync(Duration.ofSeconds(1)));

        assertThat(atOnce.delayMillis()).isEqualTo(1);
        assertThat(gathered.delayMillis()).isBetween(100.0, 1_000.0);
        assertThat(gathered.bytes()).isLessThan(atOnce.bytes() / 5);
        assertThat(gathered.messages()).isLessThan(atOnce.messages() / 5);
    }
}
