package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/**
 * Scenarios in which the youngest node has a line of limited bandwidth, and the oldest one writes values of 1 kB. The
 * figures are those of the node behind the line.
 */
final class ThinLine {

    private static final int VALUE_BYTES = 1_000;

    /** Bytes that one pushed value takes on the virtual line. */
    private static final int PUSH_BYTES = 1_150;

    private static final int MEGABIT = 125_000;

    private final MeteredCluster cluster;
    private final Topic<String, Sample> written;
    private final GossipNode far;
    private final Staleness staleness;
    private final Copies copies = new Copies();
    private final int bytesPerSecond;
    private long writes;

    private ThinLine(MeteredCluster cluster, Mode mode, int bytesPerSecond, int roundTripMillis) {
        TopicSpec<String, Sample> spec =
                TopicSpec.of("state", Codec.utf8(), Sample.CODEC).mode(mode);
        cluster.roundTrip(Duration.ofMillis(roundTripMillis));
        cluster.settle(node -> node.topic(spec));
        this.cluster = cluster;
        this.bytesPerSecond = bytesPerSecond;
        this.written = cluster.nodes().get(0).topic(spec);
        this.far = cluster.nodes().get(cluster.size() - 1);
        this.staleness = new Staleness(cluster::seconds);
        cluster.bandwidth(far, bytesPerSecond);
        cluster.onMessage(copies);
        Staleness.Subscriber subscriber = staleness.subscriber(key -> true);
        Sample.putBy(far.topic(spec).changes())
                .doOnNext(sample -> copies.onNewEntry(far, sample))
                .subscribe(sample -> subscriber.shows(sample.key(), sample.number()));
    }

    /** New keys take 65 % of 4 Mbit/s, and the line is silent for 5 s. Waits up to a minute for the backlog to go. */
    static void outage(MeteredCluster cluster) {
        ThinLine line = new ThinLine(cluster, Mode.sync(), 4 * MEGABIT, 100);
        LongFunction<String> newKeys = number -> "key-" + number;
        line.write(5, 0.65, newKeys);
        cluster.silence(line.far);
        line.write(5, 0.65, newKeys);
        cluster.heal();
        double healed = cluster.seconds();
        while (line.staleness.currentSeconds() > 1 && cluster.seconds() < healed + 60) {
            line.write(0.5, 0.65, newKeys);
        }
        cluster.record("seconds-until-caught-up", cluster.seconds() - healed);
        line.recordFigures();
    }

    /** 1,000 keys change at 160 % of 2 Mbit/s for 30 s, and one more key changes five times a second. */
    static void busiestKey(MeteredCluster cluster) {
        ThinLine line = new ThinLine(cluster, Mode.sync(), 2 * MEGABIT, 100);
        SplittableRandom random = new SplittableRandom(1);
        line.write(30, 1.6, number -> number % 70 == 0 ? "busiest" : "key-" + random.nextInt(1_000));
        line.recordFigures();
    }

    /** @param load the share of the line that the writes would take if each was pushed */
    private void write(double seconds, double load, LongFunction<String> keys) {
        double pause = PUSH_BYTES / (load * bytesPerSecond);
        for (double end = cluster.seconds() + seconds; cluster.seconds() < end; cluster.run(pause)) {
            writes++;
            Sample sample = new Sample(keys.apply(writes), writes, VALUE_BYTES);
            staleness.written(sample.key(), sample.number());
            written.put(sample.key(), sample).subscribe();
        }
    }

    private void recordFigures() {
        cluster.record("staleness-seconds", staleness.longestSeconds());
        cluster.record("copies", copies.of(far));
    }
}
