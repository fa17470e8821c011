package io.fluxgossip.model;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The text of a mode, which logs, tables and JSON show. */
class ModeTest {

    @Test
    void textNamesTheSettingsThatAreNotTheDefault() {
        assertThat(Mode.sync()).hasToString("sync");
        assertThat(Mode.sync(ofMillis(100))).hasToString("sync(100ms)");
        assertThat(Mode.sync().repairEvery(ofMinutes(10))).hasToString("sync(repair every 10m)");
        assertThat(Mode.sync(ofSeconds(2)).repairEvery(ofSeconds(90))).hasToString("sync(2s, repair every 90s)");
        assertThat(Mode.sync(ofSeconds(2)).by(Dissemination.direct())).hasToString("sync(2s, by direct)");
        assertThat(Mode.adaptive(ofMillis(1_500))).hasToString("adaptive(1500ms)");
        assertThat(Mode.async(ofSeconds(1))).hasToString("async(1s)");
        assertThat(Mode.async(ofSeconds(90))).hasToString("async(90s)");
    }
}
