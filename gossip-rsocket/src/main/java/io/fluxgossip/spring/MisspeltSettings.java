package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Warns of properties below {@code fluxgossip} that have no effect and resemble an existing one. Others are ignored,
 * since Kubernetes sets {@code FLUXGOSSIP_PORT} for a Service of that name.
 */
final class MisspeltSettings {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("fluxgossip");

    /** More letters make another word. */
    private static final int MOST_WRONG_LETTERS = 2;

    private MisspeltSettings() {}

    static void warn(Environment environment) {
        List<String> known = Stream.of(GossipProperties.class, NodeProperties.class, TopicProperties.class)
                .flatMap(settings -> Arrays.stream(settings.getRecordComponents()))
                .map(setting -> DataObjectPropertyName.toDashedForm(setting.getName()))
                .toList();
        StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .flatMap(source -> ((IterableConfigurationPropertySource) source).stream())
                .filter(name -> PREFIX.isAncestorOf(name) && name.getNumberOfElements() > 1)
                .map(name -> name.getElement(1, ConfigurationPropertyName.Form.DASHED))
                .distinct()
                .filter(name -> !known.contains(name) && !isWithoutDashes(name, known))
                .forEach(name -> meant(name, known)
                        .ifPresent(meant -> LOG.warn(
                                "fluxgossip.{} is no setting and has no effect; is fluxgossip.{} meant?",
                                name,
                                meant)));
    }

    /** An environment variable has no dashes. */
    private static boolean isWithoutDashes(String name, List<String> known) {
        return known.stream().anyMatch(one -> one.replace("-", "").equals(name.replace("-", "")));
    }

    private static Optional<String> meant(String name, List<String> known) {
        return known.stream()
                .filter(one -> wrongLetters(name, one) <= Math.min(MOST_WRONG_LETTERS, name.length() / 3))
                .findFirst();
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
