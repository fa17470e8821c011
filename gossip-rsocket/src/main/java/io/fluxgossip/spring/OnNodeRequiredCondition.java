package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSettings;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Matches if the application has a topic bean, or has switched on a feature that opens a topic of its own. */
final class OnNodeRequiredCondition extends AnyNestedCondition {
    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    OnNodeRequiredCondition() {
        super(ConfigurationPhase.REGISTER_BEAN);
    }

    /** The application defines topics. */
    @ConditionalOnBean(TopicSettings.class)
    static final class ForTopics {}

    /** Caches, feature flags, or discovery and refresh for Spring Cloud are switched on. */
    @Conditional(FeatureIsOn.class)
    static final class ForFeatures {}

    /** An application without a name starts without these features, and with a warning. */
    static final class FeatureIsOn implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment settings = context.getEnvironment();
            boolean isOn = Stream.of("fluxgossip.caches", "fluxgossip.features")
                            .anyMatch(
                                    name -> !settings.getProperty(name, "false").equalsIgnoreCase("false"))
                    || usesSpringCloud(context);
            boolean isNamed =
                    Stream.of("fluxgossip.cluster", "spring.application.name").anyMatch(settings::containsProperty);
            if (isOn && !isNamed) {
                LOG.warn(
                        "fluxgossip.caches, fluxgossip.features and fluxgossip.discovery start a node only if fluxgossip.cluster or spring.application.name is set");
            }
            return isOn && isNamed;
        }

        /** Both features are on by default, so they need a property that shows that the application wants a cluster. */
        private static boolean usesSpringCloud(ConditionContext context) {
            Environment settings = context.getEnvironment();
            boolean wantsCluster = settings.getProperty("fluxgossip.discovery", Boolean.class, false)
                    || Stream.of("cluster", "seeds", "seeds[0]", "seeds-dns")
                            .anyMatch(name -> !settings.getProperty("fluxgossip." + name, "")
                                    .isEmpty());
            boolean hasDiscovery = settings.getProperty("fluxgossip.discovery", Boolean.class, true)
                    && ClassUtils.isPresent(
                            "org.springframework.cloud.client.discovery.ReactiveDiscoveryClient",
                            context.getClassLoader());
            boolean hasRefresh = ClassUtils.isPresent(
                            "org.springframework.cloud.endpoint.event.RefreshEvent", context.getClassLoader())
                    && Binder.get(settings)
                            .bind("management.endpoints.web.exposure.include", Bindable.setOf(String.class))
                            .orElseGet(Set::of)
                            .stream()
                            .anyMatch(Set.of("gossiprefresh", "*")::contains);
            return wantsCluster && (hasDiscovery || hasRefresh);
        }
    }
}
