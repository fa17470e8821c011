package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.MutuallyExclusiveConfigurationPropertiesException;
import org.springframework.core.env.Environment;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Interprets the properties {@code seeds} and {@code seeds-dns}. */
final class SeedSettings {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final String SEEDS = "fluxgossip.seeds";
    private static final String DNS = "fluxgossip.seeds-dns";

    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\.[\\d.]+|\\[::1]):\\d+");

    private SeedSettings() {}

    /**
     * Whether seeds-dns is used, and not seeds. If both are set, the one with the higher precedence is: an environment
     * variable of a deployment replaces what a file of the application says.
     *
     * @throws MutuallyExclusiveConfigurationPropertiesException if both come from one property source
     */
    static boolean areOfDns(GossipProperties settings, Environment environment) {
        if (settings.seeds() == null || settings.seedsDns() == null) {
            if (settings.seeds() == null && settings.seedsDns() == null) {
                LOG.info("no seeds are set ({} or {}), so this node waits until others connect to it", SEEDS, DNS);
            }
            return settings.seedsDns() != null;
        }
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            boolean hasSeeds = contains(source, SEEDS) || contains(source, SEEDS + "[0]");
            boolean hasDns = contains(source, DNS);
            if (hasSeeds && hasDns) {
                break;
            }
            if (hasSeeds || hasDns) {
                LOG.info(
                        "{} is used, and {} is not: it has a lower precedence",
                        hasDns ? DNS : SEEDS,
                        hasDns ? SEEDS : DNS);
                return hasDns;
            }
        }
        throw new MutuallyExclusiveConfigurationPropertiesException(List.of(SEEDS, DNS), List.of(SEEDS, DNS));
    }

    /** Whether this node and its seeds are on loopback, and a seed has its port. */
    static boolean areOnThisMachine(GossipProperties settings) {
        List<String> seeds = Objects.requireNonNullElse(settings.seeds(), List.of());
        String bind = Objects.requireNonNullElse(settings.bind(), "");
        return Stream.concat(seeds.stream(), Stream.of(bind)).allMatch(LOOPBACK.asMatchPredicate())
                && seeds.stream().anyMatch(seed -> seed.endsWith(bind.substring(bind.lastIndexOf(':'))));
    }

    private static boolean contains(ConfigurationPropertySource source, String name) {
        ConfigurationPropertyName property = ConfigurationPropertyName.of(name);
        return source.getConfigurationProperty(property) != null
                || source.containsDescendantOf(property) == ConfigurationPropertyState.PRESENT;
    }
}
