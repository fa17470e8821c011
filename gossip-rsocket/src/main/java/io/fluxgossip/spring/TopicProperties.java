package io.fluxgossip.spring;

import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of topics, also below {@code fluxgossip}. This record describes and validates them, and {@link
 * TopicOverrides} applies them.
 *
 * @param topics Mode and limits of topics, by the name of the topic.
 */
@ConfigurationProperties("fluxgossip")
record TopicProperties(@DefaultValue Map<String, Topic> topics) {

    /**
     * One topic. What is not set stays as the application has it.
     *
     * @param mode Whether updates are pushed (sync) or exchanged at an interval (async).
     * @param interval Time between two exchanges, which also repair what pushes have missed; 1 second if only the mode
     *     is set.
     * @param maxKeys Largest number of keys.
     * @param partial Whether this instance is ready even if its limits allow only a part of the topic.
     * @param ordered Whether readers see only states that each writer has had, and steps only whole.
     * @param staleAfter Age of the last successful check of this instance's copy, beyond which the topic is reported as
     *     stale in the health, the log and OpenFeature. No checks are made by default.
     * @param staleAck Members with which those checks compare: holders (the default), holders-or-alone, or a number
     *     that includes this instance.
     */
    record Topic(
            @Nullable Way mode,
            @Nullable Duration interval,
            @Nullable Integer maxKeys,
            @Nullable Boolean partial,
            @Nullable Boolean ordered,
            @Nullable Duration staleAfter,
            @Nullable String staleAck) {}

    /** The modes that an operator can choose. */
    enum Way {
        SYNC,
        ASYNC;

        Mode every(Duration interval) {
            return this == SYNC ? Mode.sync().repairEvery(interval) : Mode.async(interval);
        }
    }
}
