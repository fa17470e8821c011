package io.fluxgossip.node;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.health.ClockWatch;
import io.fluxgossip.node.health.OwnCertificate;
import io.fluxgossip.node.journal.JournalWriter;
import io.fluxgossip.node.loop.RefusalLog;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Counters;
import io.fluxgossip.transport.Transport;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters of a node. Each counter of the core belongs to the meter with the same name. Without a registry
 * nothing is registered.
 */
final class Meters implements Transport.Traffic {

    private final @Nullable MeterRegistry registry;
    private final Tags tags;
    private final List<Meter> registered = new CopyOnWriteArrayList<>();

    private final LongSupplier clock;
    private final RefusalLog log;
    private final LongAdder bytesSent = new LongAdder();
    private final LongAdder bytesReceived = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder plain = new LongAdder();

    /** Time comes in milliseconds. */
    Meters(@Nullable MeterRegistry registry, NodeId id, LongSupplier clock, Counters counters) {
        this.registry = registry;
        this.clock = clock;
        this.log = new RefusalLog(clock);
        this.tags = Tags.of("node", id.name());
        for (Counter counter : Counter.values()) {
            counter(GossipMeter.valueOf(counter.name()), tags, counters, counted -> counted.get(counter));
        }
        counter(GossipMeter.BYTES_SENT, tags, bytesSent, LongAdder::sum);
        counter(GossipMeter.BYTES_RECEIVED, tags, bytesReceived, LongAdder::sum);
        counter(GossipMeter.REFUSED, tags, refused, LongAdder::sum);
        counter(GossipMeter.CONNECTIONS_PLAIN, tags, plain, LongAdder::sum);
    }

    void watch(Members members) {
        gauge(GossipMeter.MEMBERS, tags, members, Members::presentCount);
    }

    void watch(ClockWatch watch) {
        gauge(GossipMeter.CLOCK_AHEAD, tags, watch, ClockWatch::aheadMillis);
    }

    void watch(OwnCertificate certificate) {
        gauge(GossipMeter.CERTIFICATE_DAYS, tags, certificate, watched -> watched.daysLeft(clock.getAsLong()));
        counter(GossipMeter.CERTIFICATE_REFUSED, tags, certificate, OwnCertificate::refused);
    }

    /** Returns a timer of a topic; null without a registry. */
    @Nullable
    Timer timer(GossipMeter meter, String topic) {
        if (registry == null) {
            return null;
        }
        Tags ofTopic = tags.and("topic", topic);
        replace(registry, new Meter.Id(meter.meterName(), ofTopic, null, null, Meter.Type.TIMER));
        Timer timer = Timer.builder(meter.meterName())
                .tags(ofTopic)
                .publishPercentileHistogram()
                .register(registry);
        registered.add(timer);
        return timer;
    }

    void watch(LocalTopic<?, ?> topic) {
        Tags ofTopic = tags.and("topic", topic.name());
        gauge(GossipMeter.KEYS, ofTopic, topic, LocalTopic::size);
        gauge(
                GossipMeter.TOMBSTONES,
                ofTopic,
                topic,
                watched -> watched.replica().tombstones());
        gauge(GossipMeter.WINDOW, ofTopic, topic, LocalTopic::windowMillis);
        gauge(GossipMeter.DUPLICATES, ofTopic, topic, LocalTopic::duplicateShare);
        gauge(GossipMeter.BEHIND, "milliseconds", ofTopic, topic, LocalTopic::behindMillis);
        gauge(GossipMeter.UNREACHED, ofTopic, topic, LocalTopic::unreached);
        gauge(GossipMeter.SUBSCRIBERS, ofTopic, topic, LocalTopic::subscribers);
        counter(GossipMeter.CONFLATED_FOR_SUBSCRIBERS, ofTopic, topic, LocalTopic::conflated);
    }

    /** The journal of a durable topic. */
    void watch(String topic, JournalWriter journal) {
        Tags ofTopic = tags.and("topic", topic);
        gauge(GossipMeter.JOURNAL_BYTES, ofTopic, journal, JournalWriter::bytes);
        gauge(GossipMeter.JOURNAL_LAG, ofTopic, journal, JournalWriter::lagMillis);
        journal.measureBy(timer(GossipMeter.JOURNAL_PIECES, topic));
    }

    void forget(LocalTopic<?, ?> topic) {
        remove(registered.stream()
                .filter(meter -> topic.name().equals(meter.getId().getTag("topic")))
                .toList());
    }

    /**
     * A node of this name that is still closing may have a meter with this id. A registry would return that one, which
     * shows the node that ends.
     */
    private static void replace(MeterRegistry registry, Meter.Id id) {
        registry.removeByPreFilterId(id);
    }

    /** Meters with the same ids that belong to the next node of this name stay. */
    private void remove(List<Meter> gone) {
        if (registry != null) {
            Set<Meter> present = Collections.newSetFromMap(new IdentityHashMap<>());
            present.addAll(registry.getMeters());
            gone.stream().filter(present::contains).forEach(registry::remove);
            registered.removeAll(gone);
        }
    }

    private <T> void counter(GossipMeter meter, Tags tagged, T source, ToDoubleFunction<T> value) {
        if (registry != null) {
            replace(registry, new Meter.Id(meter.meterName(), tagged, meter.unit(), null, Meter.Type.COUNTER));
            registered.add(FunctionCounter.builder(meter.meterName(), source, value)
                    .baseUnit(meter.unit())
                    .tags(tagged)
                    .register(registry));
        }
    }

    private <T> void gauge(GossipMeter meter, Tags tagged, T source, ToDoubleFunction<T> value) {
        gauge(meter.meterName(), meter.unit(), tagged, source, value);
    }

    private <T> void gauge(String name, String unit, Tags tagged, T source, ToDoubleFunction<T> value) {
        if (registry != null) {
            replace(registry, new Meter.Id(name, tagged, unit, null, Meter.Type.GAUGE));
            registered.add(Gauge.builder(name, source, value)
                    .baseUnit(unit)
                    .tags(tagged)
                    .register(registry));
        }
    }

    @Override
    public void sent(int bytes) {
        bytesSent.add(bytes);
    }

    @Override
    public void received(int bytes) {
        bytesReceived.add(bytes);
    }

    @Override
    public void refused(String reason) {
        refused.increment();
        log.refused(reason);
    }

    @Override
    public void refusedAgain() {
        refused.increment();
    }

    @Override
    public void plain() {
        plain.increment();
    }

    void close() {
        remove(List.copyOf(registered));
    }
}
