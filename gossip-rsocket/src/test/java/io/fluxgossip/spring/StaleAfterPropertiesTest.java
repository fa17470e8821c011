package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The properties {@code stale-after} and {@code stale-ack} subscribe for the application. */
class StaleAfterPropertiesTest {

    @Test
    void staleTopicIsAReasonOfHealthAndOneWarning() {
        try (LogLines log = LogLines.ofAllLevels()) {
            Applications.autoConfigured()
                    .withPropertyValues(
                            "fluxgossip.topics.flags.stale-after=200ms", "fluxgossip.topics.flags.stale-ack=2")
                    .run(context -> {
                        GossipNode node = context.getBean(GossipNode.class);

                        Await.until(
                                "a reason",
                                () -> node.currentHealth().reasons().stream()
                                        .anyMatch(reason -> reason.startsWith("topic 'flags' is stale")));

                        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
                        assertThat(log.count("topic 'flags' is stale", "2 members", "200 ms"))
                                .isEqualTo(1);
                        assertThat(log.count("has no effect")).isZero();
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"holders", "holders-or-alone", "HOLDERS_OR_ALONE", "1", ""})
    @Tag("slow")
    void instanceThatIsAloneFromItsStartIsChecked(String ack) {
        Applications.autoConfigured()
                .withPropertyValues(
                        "fluxgossip.topics.flags.stale-after=1h", "fluxgossip.topics.flags.stale-ack=" + ack)
                .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .run(context -> Await.until(
                        "the gauge",
                        () -> context.getBean(MeterRegistry.class)
                                        .find(GossipMeter.STALENESS)
                                        .gauge()
                                != null));
    }

    @ParameterizedTest
    @CsvSource({"30s, 0, stale-ack", "30s, most, stale-ack", "30s, 99999999999, stale-ack", "0s, 2, stale-after"})
    @Tag("slow")
    void wrongValueFailsTheStartAndNamesItsProperty(String limit, String ack, String property) {
        Applications.autoConfigured()
                .withPropertyValues(
                        "fluxgossip.topics.flags.stale-after=" + limit, "fluxgossip.topics.flags.stale-ack=" + ack)
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("fluxgossip.topics.flags." + property));
    }
}
