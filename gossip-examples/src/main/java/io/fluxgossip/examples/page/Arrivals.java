package io.fluxgossip.examples.page;

import io.fluxgossip.examples.page.Frame.WriteView;
import io.fluxgossip.model.Version;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Records when writes reach each node. Under load, only a sample of the writes is followed. Thread-safe. */
final class Arrivals {

    /** Number of followed writes that are kept for each topic. */
    private static final int MAX_WRITES = 16;

    /** Minimum time between two followed writes of a topic, in milliseconds. Awaited writes are exempt. */
    private static final double SAMPLE_INTERVAL_MILLIS = 500;

    /** Time after an awaited write in which only awaited writes are followed, in milliseconds. */
    private static final double AWAITED_MILLIS = 3_000;

    /** Number of recent arrivals from which the percentiles of a topic are computed. */
    private static final int MAX_SAMPLES = 1_024;

    private static final double NANOS_PER_MILLI = 1e6;

    private final long begun = System.nanoTime();
    private final Map<String, Track> topics = new TreeMap<>();
    private final Supplier<Set<String>> nodesUp;
    private long count;

    /** @param nodesUp names of the nodes that are up now */
    Arrivals(Supplier<Set<String>> nodesUp) {
        this.nodesUp = nodesUp;
    }

    /**
     * The arrival of a write at a node.
     *
     * @param value null if the key was removed
     */
    record Sighting(
            String node, String topic, String key, @Nullable String value, Version version) {}

    /** When a write was announced, and what it adds to a counter. */
    private record Announcement(double at, @Nullable String added) {}

    /** The writes of a topic that are followed, the oldest first. */
    private static final class Track {
        private final Map<Version, WriteView> writes = new LinkedHashMap<>();

        /** The announcement of the next write, by key. */
        private final Map<String, Announcement> awaited = new HashMap<>();

        /** The subscriptions that report further arrivals of followed writes. */
        private final Map<Version, Disposable> subscriptions = new HashMap<>();

        private final double[] times = new double[MAX_SAMPLES];
        private int counted;

        /** Time until which only awaited writes are followed. */
        private double quietUntil;

        /** The highest timestamp seen. An older write is not sampled, since it may have reached other nodes already. */
        private long newest;

        void forgetOld() {
            if (writes.size() > MAX_WRITES) {
                Version oldest = writes.keySet().iterator().next();
                writes.remove(oldest);
                Optional.ofNullable(subscriptions.remove(oldest)).ifPresent(Disposable::dispose);
            }
        }

        /** Records the first arrival of a followed write at a node that is expected to receive it. */
        void arrived(WriteView write, String node, double now) {
            double after = now - write.at();
            if (write.expected().contains(node) && write.arrivals().putIfAbsent(node, after) == null) {
                times[counted++ % MAX_SAMPLES] = after;
            }
        }

        void markReplaced(Sighting seen) {
            writes.forEach((version, write) -> {
                if (write.key().equals(seen.key()) && version.compareTo(seen.version()) < 0) {
                    write.replacedOn().add(seen.node());
                }
            });
        }
    }

    /** Returns the milliseconds since this object was created. */
    double millis() {
        return (System.nanoTime() - begun) / NANOS_PER_MILLI;
    }

    private Track track(String topic) {
        return topics.computeIfAbsent(topic, name -> new Track());
    }

    /**
     * Announces the next write of this key, which is then followed regardless of sampling, and timed from this call.
     *
     * @param added what the write adds to a counter; null for other writes
     */
    synchronized void await(String topic, String key, @Nullable String added) {
        track(topic).awaited.put(key, new Announcement(millis(), added));
    }

    /**
     * Records that a write has reached a node.
     *
     * @param isLive whether the write arrived just now, and was not part of the state at the time of subscription
     * @return whether the write is followed from now on
     */
    synchronized boolean note(Sighting seen, boolean isLive) {
        double now = millis();
        Version version = seen.version();
        Track track = track(seen.topic());
        boolean isFirst = isLive && version.timestamp() > track.newest;
        track.newest = Math.max(track.newest, version.timestamp());
        track.markReplaced(seen);
        WriteView followed = track.writes.get(version);
        if (followed != null) {
            track.arrived(followed, seen.node(), now);
            return false;
        }
        Announcement announced = isLive ? track.awaited.remove(seen.key()) : null;
        boolean isAwaited = announced != null;
        if (!isAwaited && (!isFirst || now < track.quietUntil)) {
            return false;
        }
        track.quietUntil = now + (isAwaited ? AWAITED_MILLIS : SAMPLE_INTERVAL_MILLIS);
        // An announcement that is much older belongs to a write that has failed.
        Announcement own =
                announced != null && now - announced.at() < AWAITED_MILLIS ? announced : new Announcement(now, null);
        WriteView write = new WriteView(
                ++count,
                own.at(),
                version.millis(),
                seen.topic(),
                seen.key(),
                seen.value(),
                own.added(),
                version.origin().name(),
                new TreeSet<>(nodesUp.get()),
                new LinkedHashMap<>(),
                new TreeSet<>());
        write.arrivals().put(seen.node(), now - own.at());
        // The writer held the write first, even if its subscriber is the last to get a processor.
        if (write.expected().contains(write.writer())) {
            write.arrivals().put(write.writer(), 0.0);
        }
        track.writes.put(version, write);
        track.forgetOld();
        return true;
    }

    /**
     * Records further arrivals of a write, for as long as it is followed.
     *
     * @param receivers emits the name of each node when the write reaches it
     */
    synchronized void noteAll(String topic, Version version, Flux<String> receivers) {
        Track track = track(topic);
        WriteView write = track.writes.get(version);
        if (write != null) {
            track.subscriptions.put(version, receivers.subscribe(node -> arrived(track, write, node)));
        }
    }

    private synchronized void arrived(Track track, WriteView write, String node) {
        track.arrived(write, node, millis());
    }

    /**
     * Stops expecting earlier writes at a node that has just started. It receives them with its initial state, so their
     * delay would be meaningless.
     */
    synchronized void started(String node) {
        topics.values().stream()
                .flatMap(track -> track.writes.values().stream())
                .filter(write -> !write.arrivals().containsKey(node))
                .forEach(write -> write.expected().remove(node));
    }

    /** The last writes, the oldest of each topic first. */
    synchronized List<WriteView> last() {
        return topics.values().stream()
                .flatMap(track -> track.writes.values().stream())
                .map(write -> new WriteView(
                        write.number(),
                        write.at(),
                        write.time(),
                        write.topic(),
                        write.key(),
                        write.value(),
                        write.added(),
                        write.writer(),
                        Set.copyOf(write.expected()),
                        Map.copyOf(write.arrivals()),
                        Set.copyOf(write.replacedOn())))
                .toList();
    }

    /** A followed write and its version. */
    record Followed(Version version, WriteView write) {}

    /** Returns the last followed write that has not reached a node, if there is one. */
    synchronized Optional<Followed> missingAt(String topic, String node) {
        return track(topic).writes.entrySet().stream()
                .filter(write -> write.getValue().expected().contains(node)
                        && !write.getValue().arrivals().containsKey(node))
                .reduce((first, last) -> last)
                .map(write -> new Followed(write.getKey(), write.getValue()));
    }

    /** Returns a percentile (0 to 1) of the recent arrival times in milliseconds, or 0 if there are none. */
    synchronized double percentile(String topic, double share) {
        Track track = track(topic);
        double[] times = Arrays.copyOf(track.times, Math.min(track.counted, MAX_SAMPLES));
        Arrays.sort(times);
        return times.length == 0 ? 0 : times[(int) Math.ceil(share * times.length) - 1];
    }
}
