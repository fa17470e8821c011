package io.fluxgossip.spring;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Properties reach the topic that they name, and change nothing else. */
class TopicOverridesTest {
    private final MockEnvironment environment = new MockEnvironment();

    private TopicConfig configOf(String name, Mode mode) {
        return new TopicOverrides(environment)
                .applyTo(TopicSpec.of(name, Codec.utf8(), Codec.utf8()).mode(mode))
                .config();
    }

    @Test
    void anIntervalAloneKeepsTheRestOfTheMode() {
        environment.setProperty("fluxgossip.topics.load.interval", "60s");
        assertThat(configOf("load", Mode.async(ofSeconds(30))).mode()).isEqualTo(Mode.async(ofSeconds(60)));
        assertThat(configOf("load", new Mode.Sync(ofSeconds(1), ofMillis(5), Optional.empty()))
                        .mode())
                .isEqualTo(new Mode.Sync(ofSeconds(60), ofMillis(5), Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({
        "shop.prices, .shop.prices.max-keys",
        "shop.prices, [shop.prices].maxKeys",
        "userSessions, .userSessions.max_keys",
        "größe/1, [größe/1].max-keys"
    })
    void aPropertyReachesATopicOfAnyName(String topic, String property) {
        environment.setProperty("fluxgossip.topics" + property, "7");
        assertThat(configOf(topic, Mode.sync()).limits().maxKeys()).isEqualTo(7);
        assertThat(configOf("shop", Mode.sync()).limits()).isEqualTo(Limits.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({
        "feature-flags, FEATUREFLAGS_MAXKEYS",
        "feature-flags, FEATURE_FLAGS_MAX_KEYS",
        "shop.prices, SHOP_PRICES_MAXKEYS"
    })
    void environmentVariableOverridesTopicProperty(String topic, String variable) {
        environment.setProperty("fluxgossip.topics." + topic + ".max-keys", "3");
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        "systemEnvironment", Map.of("FLUXGOSSIP_TOPICS_" + variable, "7")));
        assertThat(configOf(topic, Mode.sync()).limits().maxKeys()).isEqualTo(7);
    }

    @Test
    void orderedAppliesToValuesAndIsRefusedForCounters() {
        environment.setProperty("fluxgossip.topics.prices.ordered", "true");

        assertThat(configOf("prices", Mode.sync()).isOrdered()).isTrue();
        assertThatThrownBy(() -> new TopicOverrides(environment).applyTo(TopicSpec.counter("prices", Codec.utf8())))
                .hasMessageContaining("cannot be ordered");
    }

    @Test
    void aSettingThatMatchesNoTopicIsLogged() {
        try (LogLines log = new LogLines()) {
            Applications.shop()
                    .withPropertyValues("fluxgossip.topics.flag.mode=async", "fluxgossip.topics.flags.max-keys=7")
                    .run(context -> assertThat(context).hasNotFailed());
            assertThat(log.warnings())
                    .filteredOn(line -> line.contains("has no effect"))
                    .singleElement()
                    .asString()
                    .contains("fluxgossip.topics.flag.mode", "[flags]");
        }
    }
}
