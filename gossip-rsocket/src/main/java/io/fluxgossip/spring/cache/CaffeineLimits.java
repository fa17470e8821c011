package io.fluxgossip.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.fluxgossip.GossipNode;
import java.time.Duration;
import java.util.Optional;
import org.springframework.util.StringUtils;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Reads {@code spring.cache.caffeine.spec} for caches that are asynchronous and have a longest lifetime. */
final class CaffeineLimits {
    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private CaffeineLimits() {}

    /** Returns a builder with the options of a spec. Those that cannot apply are left out with a warning. */
    static Caffeine<Object, Object> of(String spec, Duration longest) {
        String accepted = "";
        for (String option : StringUtils.tokenizeToStringArray(spec, ",")) {
            try {
                if (lifetimeOf(accepted + option).orElse(longest).compareTo(longest) > 0) {
                    throw new IllegalArgumentException("entries live for " + longest + " at most");
                }
                accepted += option + ",";
            } catch (IllegalArgumentException | IllegalStateException refused) {
                LOG.warn(
                        "'{}' of spring.cache.caffeine.spec has no effect with fluxgossip.caches: {}",
                        option,
                        refused.getMessage());
            }
        }
        Caffeine<Object, Object> builder = Caffeine.from(accepted);
        return lifetimeOf(accepted).isPresent() ? builder : builder.expireAfterWrite(longest);
    }

    private static Optional<Duration> lifetimeOf(String spec) {
        return Caffeine.from(spec)
                .buildAsync()
                .synchronous()
                .policy()
                .expireAfterWrite()
                .map(expiry -> expiry.getExpiresAfter());
    }
}
