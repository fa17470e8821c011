package io.fluxgossip.internal;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The Micrometer registries to which a node reports its meters and observations.
 *
 * @param meters null if nothing is measured
 * @param observations receives an observation for each traced call; {@link ObservationRegistry#NOOP} disables that
 */
public record Telemetry(@Nullable MeterRegistry meters, ObservationRegistry observations) {

    public static final Telemetry NONE = new Telemetry(null, ObservationRegistry.NOOP);

    /** The key under which Reactor's context carries an observation: that of ObservationThreadLocalAccessor. */
    private static final String OBSERVATION_KEY = "micrometer.observation";

    /**
     * Wraps an operation on a topic in an observation that lasts from the subscription to its end. An observation in
     * the subscriber's context becomes its parent.
     */
    public <T> Mono<T> observe(String operation, String topic, Mono<T> work) {
        if (observations.isNoop()) {
            return work;
        }
        return Mono.deferContextual(context -> {
            Observation observation =
                    Observation.createNotStarted(operation, observations).lowCardinalityKeyValue("topic", topic);
            context.<Observation>getOrEmpty(OBSERVATION_KEY).ifPresent(observation::parentObservation);

            // It stops before the result is emitted, since the next step of the caller runs within that emission.
            // It enters the context only when it has started: a tracer takes the parent from the current scope.
            return Mono.using(
                    observation::start,
                    started ->
                            work.doOnError(started::error).contextWrite(inner -> inner.put(OBSERVATION_KEY, started)),
                    Observation::stop);
        });
    }
}
