package io.fluxgossip.spring.features;

import dev.openfeature.sdk.FeatureProvider;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.spring.GossipAutoConfiguration;
import io.fluxgossip.spring.settings.StalenessSettings;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;
import tools.jackson.databind.json.JsonMapper;

/** Registers a topic as the default provider of OpenFeature. */
@AutoConfiguration(after = GossipAutoConfiguration.class)
@ConditionalOnClass({OpenFeatureAPI.class, JsonMapper.class})
@ConditionalOnBean({GossipNode.class, GossipAutoConfiguration.class})
@ConditionalOnProperty("fluxgossip.features")
public final class GossipFeatureAutoConfiguration {

    /** Uses the application's topic of that name if it has one, and else opens one for JSON. */
    @Bean(destroyMethod = "shutdown")
    FeatureProvider gossipFeatureProvider(
            GossipNode node,
            Environment environment,
            ObjectProvider<Topic<String, String>> textTopics,
            ObjectProvider<Topic<String, ?>> topics,
            ObjectProvider<StalenessSettings> staleness) {
        String name = environment.getRequiredProperty("fluxgossip.features");
        GossipFeatureProvider plain = find(textTopics, name)
                .map(GossipFeatureProvider::ofTexts)
                .orElseGet(() -> GossipFeatureProvider.ofValues(
                        find(topics, name).orElseGet(() -> node.topic(GossipFeatureProvider.topic(name)))));
        GossipFeatureProvider provider = plain.withStaleness(staleness.stream()
                .findFirst()
                .map(properties -> properties.stalenessOf(plain.flags()))
                .orElseGet(Flux::empty));
        OpenFeatureAPI.getInstance().setProvider(provider);
        return provider;
    }

    private static <T extends Topic<String, ?>> Optional<T> find(ObjectProvider<T> topics, String name) {
        return topics.stream().filter(topic -> topic.name().equals(name)).findFirst();
    }

    @Bean
    Registration gossipFeatureRegistration(@Qualifier("gossipFeatureProvider") FeatureProvider provider) {
        return new Registration((GossipFeatureProvider) provider);
    }
}
