package io.fluxgossip.spring;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import reactor.core.publisher.Flux;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Applies the properties below {@code fluxgossip.topics} to specs. It reads their names itself, since Spring Boot's
 * binding of a map splits the name of a topic at a dot, and environment variables have neither dots nor dashes.
 */
final class TopicOverrides {
    private static final Logger LOG = Loggers.getLogger(GossipNode.class);
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("fluxgossip.topics");

    /** In the order of precedence. */
    private final List<Property> properties = new ArrayList<>();

    private final Set<Property> matched = ConcurrentHashMap.newKeySet();
    private final Binder binder;

    private record Property(ConfigurationPropertyName name, boolean isOfEnvironment) {
        boolean sets(String topic, String setting) {
            int last = name.getNumberOfElements() - 1;
            String named = IntStream.range(PREFIX.getNumberOfElements(), last)
                    .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                    .collect(Collectors.joining("."));
            String end = name.getElement(last, Form.UNIFORM);
            return isOfEnvironment
                    ? plain(named + end).equals(plain(topic + setting))
                    : named.equals(topic) && end.equals(plain(setting));
        }

        private static String plain(String text) {
            return text.replaceAll("[-._/ ]", "").toLowerCase(Locale.ROOT);
        }
    }

    TopicOverrides(Environment environment) {
        binder = Binder.get(environment);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                boolean isOfEnvironment = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                names.stream()
                        .filter(PREFIX::isAncestorOf)
                        .forEach(name -> properties.add(new Property(name, isOfEnvironment)));
            }
        }
    }

    /** Returns the spec with the settings of its topic. An interval alone leaves the rest of the mode as it is. */
    <S extends TopicSettings<S>> S applyTo(S spec) {
        Optional<Duration> interval = value(spec.name(), "interval", Duration.class);
        S changed = value(spec.name(), "mode", TopicProperties.Way.class)
                .map(way -> way.every(interval.orElse(Mode.DEFAULT_INTERVAL)))
                .or(() -> interval.map(every -> withInterval(spec.config().mode(), every)))
                .map(spec::mode)
                .orElse(spec);
        S limited = value(spec.name(), "max-keys", Integer.class)
                .map(changed::maxKeys)
                .orElse(changed);
        S partial = value(spec.name(), "partial", Boolean.class).orElse(false) ? limited.partial() : limited;
        return value(spec.name(), "ordered", Boolean.class).orElse(false) ? ordered(partial) : partial;
    }

    @SuppressWarnings("unchecked") // the spec keeps its class
    private static <S extends TopicSettings<S>> S ordered(S spec) {
        if (!(spec instanceof TopicSpec<?, ?> values)) {
            throw invalid(spec.name(), "ordered", true, "merging topics and events cannot be ordered");
        }
        return (S) values.ordered();
    }

    /** Returns the stream that {@code stale-after} and {@code stale-ack} describe; empty without the former. */
    Optional<Flux<Boolean>> stalenessOf(ReadableTopic<?, ?> topic) {
        String name = topic.name();
        return value(name, "stale-after", Duration.class).map(limit -> {
            Ack who = value(name, "stale-ack", String.class)
                    .map(text -> ackOf(name, text))
                    .orElseGet(Ack::holders);
            try {
                return topic.staleAfter(limit, who);
            } catch (IllegalArgumentException refused) {
                throw invalid(name, "stale-after", limit, "it must be at least 1 ms");
            }
        });
    }

    private static Ack ackOf(String topic, String text) {
        String plain = text.strip().toLowerCase(Locale.ROOT).replace('_', '-');
        if (plain.matches("[1-9][0-9]{0,8}")) {
            return Ack.of(Integer.parseInt(plain));
        }
        return switch (plain) {
            case "holders", "" -> Ack.holders();
            case "holders-or-alone" -> Ack.holders().orAlone();
            default ->
                throw invalid(topic, "stale-ack", text, "it must be holders, holders-or-alone, or a number from 1 on");
        };
    }

    private static InvalidConfigurationPropertyValueException invalid(
            String topic, String setting, Object value, String reason) {
        return new InvalidConfigurationPropertyValueException(PREFIX + "." + topic + "." + setting, value, reason);
    }

    private static Mode withInterval(Mode mode, Duration interval) {
        if (mode instanceof Mode.Sync sync) {
            return sync.repairEvery(interval);
        }
        return mode instanceof Mode.Adaptive adaptive
                ? new Mode.Adaptive(interval, adaptive.worstLatency(), adaptive.dissemination())
                : Mode.async(interval);
    }

    private <T> Optional<T> value(String topic, String setting, Class<T> type) {
        List<Property> found = properties.stream()
                .filter(property -> property.sets(topic, setting))
                .toList();
        matched.addAll(found);
        return found.stream()
                .findFirst()
                .map(first -> binder.bind(first.name, Bindable.of(type)))
                .filter(BindResult::isBound)
                .map(BindResult::get);
    }

    /** Called when all topics are open. */
    void warnOfUnmatched(Set<String> topics) {
        properties.stream()
                .filter(property -> !matched.contains(property))
                .forEach(property -> LOG.warn(
                        "{} has no effect: the topics of beans are {}, and their settings mode, interval, max-keys,"
                                + " partial, ordered, and stale-after with stale-ack",
                        property.name,
                        topics));
    }
}
