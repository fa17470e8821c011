package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Warns of each property below {@code fluxgossip} that does not exist, and names the nearest one that does. It also
 * applies if no node is started, since a misspelt property may be the reason for that.
 */
@AutoConfiguration
final class MisspeltSettings {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("fluxgossip");

    /** The variables that Kubernetes sets for a Service called fluxgossip. */
    private static final Pattern OF_KUBERNETES = Pattern.compile("(port|service)([-.].*)?");

    /**
     * The names of all settings without the prefix, each with whether it is a map or a list, which has names below it.
     */
    private final Map<String, Boolean> settings = new TreeMap<>();

    @Bean
    static InitializingBean gossipMisspeltSettings(Environment environment) {
        return () -> new MisspeltSettings().warn(environment);
    }

    @Bean
    @ConditionalOnProperty("fluxgossip.features")
    @ConditionalOnMissingClass("dev.openfeature.sdk.OpenFeatureAPI")
    static InitializingBean gossipMissingFeatureSdk() {
        return () -> LOG.warn("fluxgossip.features has no effect without the dependency dev.openfeature:sdk");
    }

    private void addSettings(String prefix, Class<?> type) {
        for (RecordComponent setting : type.getRecordComponents()) {
            String name = prefix + DataObjectPropertyName.toDashedForm(setting.getName());
            if (setting.getType().isRecord()) {
                addSettings(name + ".", setting.getType());
            } else {
                settings.put(name, setting.getType() == Map.class || setting.getType() == List.class);
            }
        }
    }

    private void warn(Environment environment) {
        Stream.of(GossipProperties.class, NodeProperties.class, TopicProperties.class)
                .forEach(type -> addSettings("", type));
        Set<String> unknown = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                boolean isOfEnvironment = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                names.stream()
                        .filter(PREFIX::isAncestorOf)
                        .map(name -> name.subName(1).toString())
                        .filter(name -> !isKnown(name, isOfEnvironment))
                        .forEach(unknown::add);
            }
        }
        unknown.forEach(name -> LOG.warn(
                "fluxgossip.{} is no setting and has no effect; is fluxgossip.{} meant?",
                name,
                Collections.min(settings.keySet(), Comparator.comparingInt(setting -> distance(name, setting)))));
    }

    /** Spring ignores dashes. In the environment an underscore stands for a dot or a dash, so dots are ignored too. */
    private boolean isKnown(String name, boolean isOfEnvironment) {
        String ignored = isOfEnvironment ? "[-.]" : "-";
        String plain = name.replaceAll(ignored, "");
        return OF_KUBERNETES.matcher(name).matches()
                || settings.entrySet().stream().anyMatch(setting -> {
                    String known = setting.getKey().replaceAll(ignored, "");
                    return plain.equals(known)
                            || (setting.getValue()
                                    && Stream.of(".", "[")
                                            .anyMatch(next -> name.replace("-", "")
                                                    .startsWith(setting.getKey().replace("-", "") + next)));
                });
    }

    /** The elements of a map or a list do not count. */
    private int distance(String name, String setting) {
        int elements = setting.split("\\.", -1).length;
        String head = Stream.of(name.split("[.\\[]", -1)).limit(elements).collect(Collectors.joining("."));
        return wrongLetters(Boolean.TRUE.equals(settings.get(setting)) ? head : name, setting);
    }

    /** Letters to add, remove or replace until both words are equal (Levenshtein, 1965). */
    private static int wrongLetters(String one, String other) {
        int[] row = new int[other.length() + 1];
        Arrays.setAll(row, i -> i);
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
