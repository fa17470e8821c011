package io.fluxgossip.benchmarks.released;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import reactor.core.publisher.Flux;

/**
 * Five nodes that write one update at a time, then bursts on few keys, then nothing, and then bursts on many keys.
 * Prints what that costs, one {@link Figure} per line. It runs with the library of this build and with that of the last
 * release, so it only uses what both have.
 */
public final class Workload {

    private static final Figure START_CPU = new Figure("CPU time to start five nodes, in a new JVM, ms");
    private static final Figure FIRST_CPU = new Figure("CPU time of one of the first 1,000 updates, on all nodes, µs");
    private static final Figure SINGLE_CPU = new Figure("CPU time of an update after warm-up, on all nodes, µs");
    private static final Figure SINGLE_ALLOCATED = new Figure("allocated for a single update, B");
    private static final Figure SINGLE_PACKETS = new Figure("packets sent for a single update");
    private static final Figure BURST_CPU =
            new Figure("CPU time of an update in a burst that overwrites 1,000 keys, µs");
    private static final Figure BURST_ALLOCATED =
            new Figure("allocated for an update in a burst that overwrites 1,000 keys, B");
    private static final Figure BURST_BYTES =
            new Figure("bytes sent for an update in a burst that overwrites 1,000 keys, B");
    private static final Figure WIDE_BURST_CPU =
            new Figure("CPU time of an update in a burst that writes each key once, µs");
    private static final Figure WIDE_BURST_ALLOCATED =
            new Figure("allocated for an update in a burst that writes each key once, B");
    private static final Figure WIDE_BURST_BYTES =
            new Figure("bytes sent for an update in a burst that writes each key once, B");
    private static final Figure IDLE_CPU = new Figure("CPU time of five idle nodes per second, ms");
    private static final Figure IDLE_PACKETS = new Figure("packets that they send per second");

    private static final int NODES = 5;
    private static final int KEYS = 1_000;
    private static final int FIRST = 1_000;
    private static final int WARM_UPS = 6_000;
    private static final int SINGLES = 4_000;

    /** A push has only the newest value of each key, so scheduling decides how many of these updates are sent. */
    private static final int BURST = 200_000;

    /** This burst writes each key once. All its updates are sent, so each run does the same work. */
    private static final int WIDE_BURST = 50_000;

    /** Number of bursts that warm up, and of those that are measured. */
    private static final int BURSTS = 10;

    private static final Duration REST = Duration.ofSeconds(6);
    private static final Duration IDLE = Duration.ofSeconds(6);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long POLL_NANOS = 20_000;
    private static final String PADDING = "x".repeat(48);

    private final List<GossipNode> nodes = new ArrayList<>();
    private final List<Topic<String, String>> topics = new ArrayList<>();
    private long written;

    private Workload() {}

    public static void main(String... args) {
        Workload workload = new Workload();
        workload.run();
        System.exit(0);
    }

    private void run() {
        Meter begin = Meter.now();
        start();
        START_CPU.print(millis(Meter.now().since(begin)));
        FIRST_CPU.print(micros(singles(FIRST)) / FIRST);
        singles(WARM_UPS);
        Meter singles = singles(SINGLES);
        SINGLE_CPU.print(micros(singles) / SINGLES);
        SINGLE_ALLOCATED.print((double) singles.allocated() / SINGLES);
        SINGLE_PACKETS.print((double) singles.packets() / SINGLES);
        printBursts(BURST, KEYS, BURST_CPU, BURST_ALLOCATED, BURST_BYTES);
        pause(REST);
        Meter before = Meter.now();
        pause(IDLE);
        Meter idle = Meter.now().since(before);
        IDLE_CPU.print(millis(idle) / IDLE.toSeconds());
        IDLE_PACKETS.print((double) idle.packets() / IDLE.toSeconds());
        printBursts(WIDE_BURST, WIDE_BURST, WIDE_BURST_CPU, WIDE_BURST_ALLOCATED, WIDE_BURST_BYTES);
    }

    private static double millis(Meter meter) {
        return micros(meter) / TimeUnit.MILLISECONDS.toMicros(1);
    }

    private static double micros(Meter meter) {
        return (double) meter.cpuNanos() / TimeUnit.MICROSECONDS.toNanos(1);
    }

    private static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    private void start() {
        int port = Ports.free();
        for (int number = 0; number < NODES; number++) {
            GossipNode node = RSocketGossip.cluster("costs")
                    .name("node-" + number)
                    .bind("127.0.0.1", port + number)
                    .seeds(number == 0 ? Seeds.none() : Seeds.fixed("127.0.0.1:" + port))
                    .startNow(LIMIT);
            nodes.add(node);
            topics.add(node.topic(TopicSpec.of("costs", Codec.utf8(), Codec.utf8())));
        }
        singles(NODES);
    }

    private String key(int keys) {
        return "key-" + written % keys;
    }

    private String value() {
        written++;
        return written + PADDING;
    }

    /** Writes single updates on the nodes in rotation, each after all nodes hold the previous one. */
    private Meter singles(int count) {
        Meter before = Meter.now();
        for (int update = 0; update < count; update++) {
            String key = key(KEYS);
            String value = value();
            topics.get(update % NODES).put(key, value).block(LIMIT);
            await(key, value);
        }
        return Meter.now().since(before);
    }

    /** Warms up, and prints the three costs of an update in bursts of this size. */
    private void printBursts(int size, int keys, Figure cpu, Figure allocated, Figure bytes) {
        bursts(size, keys);
        Meter meter = bursts(size, keys);
        double updates = BURSTS * size;
        cpu.print(micros(meter) / updates);
        allocated.print(meter.allocated() / updates);
        bytes.print(meter.bytes() / updates);
    }

    private Meter bursts(int size, int keys) {
        Meter before = Meter.now();
        for (int number = 0; number < BURSTS; number++) {
            burst(size, keys);
        }
        return Meter.now().since(before);
    }

    /** Writes a burst on the first node, and waits until all nodes hold its last update. */
    private void burst(int size, int keys) {
        List<Map.Entry<String, String>> updates = new ArrayList<>(size);
        for (int update = 0; update < size; update++) {
            updates.add(Map.entry(key(keys), value()));
        }
        topics.getFirst().putAll(Flux.fromIterable(updates)).block(LIMIT);
        Map.Entry<String, String> last = updates.getLast();
        await(last.getKey(), last.getValue());
    }

    private void await(String key, String value) {
        for (Topic<String, String> topic : topics) {
            while (!value.equals(topic.get(key))) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }
}
