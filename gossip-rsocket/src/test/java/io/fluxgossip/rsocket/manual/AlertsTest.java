package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Guide;
import io.fluxgossip.fixtures.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The alerting rules are complete, fire in their incidents, and are silent otherwise. */
class AlertsTest {

    static final Path RULES = Path.of("../gossip-examples/monitoring/alerts.yml");
    private static final Path INCIDENTS = Path.of("src/test/resources/alerts-test.yml");

    @Test
    void eachAlertHasAWaitingTimeASummaryASectionAndAnIncident() throws IOException {
        String troubleshooting = Manual.page("troubleshooting");
        String guide = Guide.CURRENT.section("troubleshooting", "Alerts");
        String incidents = Files.readString(INCIDENTS);

        assertThat(Stream.of(Files.readString(RULES).split("- alert: ", -1)).skip(1))
                .hasSize(10)
                .allSatisfy(rule -> {
                    String name = rule.lines().findFirst().orElseThrow();
                    assertThat(rule).contains(" for: ", " summary: ", "$labels.job");
                    assertThat(troubleshooting).contains("## " + rule.split("troubleshooting: ", -1)[1].strip() + "\n");
                    assertThat(guide).contains(name);
                    assertThat(incidents).contains("alertname: " + name);
                });
    }

    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "gossip.promtool", matches = ".+")
    void alertsFireOnlyInTheirIncidents(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process promtool = new ProcessBuilder(
                        System.getProperty("gossip.promtool"), "test", "rules", INCIDENTS.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();

        assertThat(promtool.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(promtool.exitValue()).as(Files.readString(output)).isZero();
    }
}
