package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.rsocket.LogLines;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Mistakes in the settings of an application are reported, and refused if it is strict. */
class MistakesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${EMPTY}",
                "${UNSET:}",
                "${secrets/gossip/cluster-key}",
                "${SHOP_GOSSIP_KEY}",
                "$(SHOP_GOSSIP_KEY)",
                "a key of sixteen bytes,${NEXT_GOSSIP_KEY}"
            })
    void missingKeyIsReportedByDefaultAndFailsAStrictStart(String keys) {
        ApplicationContextRunner shop = Applications.shop().withPropertyValues("EMPTY=", "fluxgossip.keys=" + keys);

        try (LogLines log = new LogLines()) {
            shop.run(context -> assertThat(context.getBean(GossipNode.class)
                            .health()
                            .filter(health -> health.reasons().toString().contains("fluxgossip.keys"))
                            .map(Health::state)
                            .blockFirst(Applications.LIMIT))
                    .isEqualTo(Health.State.UP));
            assertThat(log.count("set its variable")).isOne();
        }
        shop.withPropertyValues("fluxgossip.strict=true")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("set its variable"));
    }

    @Test
    void strictApplicationStartsWithAKeyAndWithoutTheProperty() {
        ApplicationContextRunner shop = Applications.shop().withPropertyValues("fluxgossip.strict=true");

        shop.run(context -> assertThat(context).hasNotFailed());
        shop.withPropertyValues("fluxgossip.keys=a key with ${ in its middle")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void featuresWithoutTheSdkAreReported() {
        try (LogLines log = new LogLines()) {
            Applications.shop()
                    .withClassLoader(new FilteredClassLoader("dev.openfeature"))
                    .withPropertyValues("fluxgossip.features=flags")
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(log.count("without the dependency dev.openfeature:sdk")).isOne();
        }
    }
}
