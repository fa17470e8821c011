package io.fluxgossip.examples.page;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.examples.page.Frame.Traffic;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The values of the meters of some nodes.
 *
 * @param registry a registry that contains the meters of these nodes only
 */
public record Readings(MeterRegistry registry) {

    /** Returns the mean of a gauge over the nodes that have the topic open, or 0 if there are none. */
    double mean(GossipMeter gauge, String topic) {
        return registry.find(gauge.meterName()).tag("topic", topic).gauges().stream()
                .mapToDouble(Gauge::value)
                .filter(Double::isFinite)
                .average()
                .orElse(0);
    }

    /** Returns the total traffic of all nodes. */
    public Traffic traffic() {
        long messages = Stream.of(
                        GossipMeter.PUSHES_SENT,
                        GossipMeter.ANNOUNCEMENTS_SENT,
                        GossipMeter.EXCHANGES_STARTED,
                        GossipMeter.EXCHANGES_ANSWERED)
                .mapToLong(this::total)
                .sum();
        return new Traffic(messages, total(GossipMeter.BYTES_SENT));
    }

    private long total(GossipMeter counter) {
        return (long) registry.find(counter.meterName()).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    /** Returns the counters of one node that are not 0, by name without the prefix {@code flux.gossip.} */
    Map<String, Long> counters(String node) {
        Map<String, Long> counts = new TreeMap<>();
        for (GossipMeter meter : GossipMeter.values()) {
            double count = registry.find(meter.meterName()).tag("node", node).functionCounters().stream()
                    .mapToDouble(FunctionCounter::count)
                    .sum();
            if (count != 0) {
                counts.put(meter.meterName().substring("flux.gossip.".length()), (long) count);
            }
        }
        return counts;
    }
}
