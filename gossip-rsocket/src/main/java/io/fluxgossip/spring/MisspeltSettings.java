package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Warns of each property below {@code fluxgossip} that does not exist. It also applies if no node is started,
 * since a misspelt property may be the reason for that.
 */
@AutoConfiguration
final class MisspeltSettings {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    @Bean
    static InitializingBean gossipMisspeltSettings(Environment environment) {
        return () -> UnknownProperties.in(environment)
                .forEach(property -> LOG.warn(
                        "{} is no setting and has no effect; it is set in {}",
                        property.getName(),
                        property.getOrigin()));
    }

    @Bean
    @ConditionalOnProperty("fluxgossip.features")
    @ConditionalOnMissingClass("dev.openfeature.sdk.OpenFeatureAPI")
    static InitializingBean gossipMissingFeatureSdk() {
        return () -> {
            throw new IllegalStateException(
                    "fluxgossip.features needs the dependency dev.openfeature:sdk; add it, or remove the property");
        };
    }
}
