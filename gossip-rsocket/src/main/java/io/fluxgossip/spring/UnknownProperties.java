package io.fluxgossip.spring;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.Environment;

/** Finds the properties below {@code fluxgossip} that are no setting, by binding {@link GossipProperties}. */
final class UnknownProperties {

    /**
     * Properties, as {@code name=value}, that are not reported: the settings of topics, which {@link TopicOverrides}
     * checks, and the variables that Kubernetes sets for a Service called fluxgossip.
     */
    private static final Pattern OF_OTHERS = Pattern.compile(
            "(?s)fluxgossip\\.(topics[.\\[].*|service[-.](host|port.*)=.*|port[.\\[][0-9]+.*|port=(tcp|udp|sctp)://.*)");

    private UnknownProperties() {}

    /** Returns the unknown properties, ordered by name. Invalid values are left to the binding that starts a node. */
    static List<ConfigurationProperty> in(Environment environment) {
        UnboundCheck check = new UnboundCheck();
        List<ConfigurationProperty> unbound = new ArrayList<>();
        try {
            Binder.get(environment).bind("fluxgossip", Bindable.of(GossipProperties.class), check);
        } catch (BindException failure) {
            if (!(failure.getCause() instanceof UnboundConfigurationPropertiesException found)) {
                throw failure;
            }
            unbound.addAll(found.getUnboundProperties());
        }
        return unbound.stream()
                .filter(property -> !check.origins.contains(String.valueOf(property.getOrigin())))
                .filter(property -> !OF_OTHERS
                        .matcher(property.getName() + "=" + property.getValue())
                        .matches())
                .toList();
    }

    /**
     * Spring's check for unbound properties, which also records where each setting is defined. Spring reports a setting
     * as unbound if its value is empty or invalid, and also a variable such as {@code FLUXGOSSIP_JOIN_TIMEOUT}, which
     * it binds to {@code join-timeout} but lists as {@code join.timeout}.
     */
    private static final class UnboundCheck extends NoUnboundElementsBindHandler {

        /** As texts, since not every kind of origin implements {@code equals}. */
        private final Set<String> origins = new HashSet<>();

        UnboundCheck() {
            super(BindHandler.DEFAULT);
        }

        @Override
        public <T> @Nullable Bindable<T> onStart(
                ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            for (ConfigurationPropertySource source : context.getSources()) {
                ConfigurationProperty property = source.getConfigurationProperty(name);
                if (property != null) {
                    origins.add(String.valueOf(property.getOrigin()));
                }
            }
            return super.onStart(name, target, context);
        }

        /** Ignores an invalid value. Spring would skip {@link #onFinish}, which looks for the unbound properties. */
        @Override
        public @Nullable Object onFailure(
                ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                throws Exception {
            onFinish(name, target, context, null);
            return null;
        }
    }
}
