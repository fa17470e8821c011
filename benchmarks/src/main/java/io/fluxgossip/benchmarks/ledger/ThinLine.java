package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Scenarios in which the youngest node has a line of limited bandwidth, and the oldest one writes values of 1 kB. The
 * figures are those of the node behind the line.
 */
public final class ThinLine {

    private static final int VALUE_BYTES = 1_000;

    /** Bytes that one pushed value takes on the virtual line. */
    private static final int PUSH_BYTES = 1_150;

    private static final int MEGABIT = 125_000;
    private static final int KEYS = 500;
    private static final int OUTAGE_SECONDS = 5;

    private final MeteredCluster cluster;
    private final TopicSpec<String, Sample> spec;
    private final Topic<String, Sample> written;
    private final GossipNode far;
    private final Staleness staleness;

    /** The staleness on up to four nodes without a limit, which is the delay of the mode. */
    private final Staleness nearStaleness;

    private final Copies copies = new Copies();
    private final int bytesPerSecond;
    private long writes;

    private ThinLine(MeteredCluster cluster, Mode mode, int bytesPerSecond, int roundTripMillis) {
        this.spec = TopicSpec.of("state", Codec.utf8(), Sample.CODEC).mode(mode);

        cluster.settle(node -> node.topic(spec));
        this.cluster = cluster;
        this.bytesPerSecond = bytesPerSecond;
        this.written = cluster.nodes().getFirst().topic(spec);
        this.far = cluster.nodes().get(cluster.size() - 1);
        this.staleness = new Staleness(cluster::seconds);
        cluster.roundTrip(far, roundTripMillis);
        cluster.run(10);
        cluster.begin();
        cluster.bandwidth(far, bytesPerSecond);
        cluster.onMessage(copies);
        this.nearStaleness = new Staleness(cluster::seconds);
        for (GossipNode near : cluster.nodes().subList(1, Math.min(5, cluster.size() - 1))) {
            Staleness.Subscriber ofNear = nearStaleness.subscriber(key -> true);
            Sample.putBy(near.topic(spec).changes()).subscribe(sample -> ofNear.shows(sample.key(), sample.number()));
        }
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

    /**
     * Returns a scenario on 2 Mbit/s. Below 100 %, new keys are written for 10 s, through an outage of 5 s, and until
     * the backlog is gone. Above it, 500 keys and a busiest one change for 30 s.
     */
    static Consumer<MeteredCluster> loaded(Mode mode, int percent, int roundTripMillis) {
        return cluster -> new ThinLine(cluster, mode, 2 * MEGABIT, roundTripMillis).load(percent);
    }

    /**
     * Returns the scenario of {@link #loaded} with a round trip of 2 ms, in which all nodes subscribe to the converged
     * state.
     */
    static Consumer<MeteredCluster> subscribed(Mode mode, int percent) {
        return cluster -> {
            ThinLine line = new ThinLine(cluster, mode, 2 * MEGABIT, 2);
            cluster.nodes()
                    .forEach(node ->
                            node.topic(line.spec).converged(Ack.holders()).subscribe(null, closed -> {}));
            line.load(percent);
        };
    }

    private void load(int percent) {
        if (percent < 100) {
            recover(percent / 100.0);
        } else {
            overload(percent / 100.0);
        }
        recordFigures();
    }

    private void recover(double load) {
        LongFunction<String> newKeys = number -> "key-" + number;
        write(10, load, newKeys);
        cluster.silence(far);
        write(OUTAGE_SECONDS, load, newKeys);
        cluster.heal();
        double healed = cluster.seconds();
        while (staleness.currentSeconds() > 0.5 + nearStaleness.longestSeconds() && cluster.seconds() < healed + 60) {
            write(0.25, load, newKeys);
        }
        cluster.record("seconds-until-caught-up", cluster.seconds() - healed);
        cluster.record("seconds-of-spare-bandwidth", OUTAGE_SECONDS * load / (1 - load));
    }

    private void overload(double load) {
        changeKeys(30, load);
        double topicSeconds = (double) KEYS * PUSH_BYTES / bytesPerSecond;
        cluster.record(
                "staleness-in-topic-times",
                (staleness.longestSeconds() - nearStaleness.longestSeconds()) / topicSeconds);
    }

    private void changeKeys(double seconds, double load) {
        SplittableRandom random = new SplittableRandom(1);
        write(seconds, load, number -> number % 70 == 0 ? "busiest" : "key-" + random.nextInt(KEYS));
    }

    /** Returns the staleness in seconds among three nodes, while 500 keys change at this share of 2 Mbit/s. */
    public static double stalenessAt(Mode mode, double load) {
        try (MeteredCluster cluster = new MeteredCluster(3, 1, Cuts.BREAKING)) {
            ThinLine line = new ThinLine(cluster, mode, 2 * MEGABIT, 100);
            line.changeKeys(30, load);
            return line.staleness.longestSeconds();
        }
    }

    /** @param load the share of the line that the writes would take if each was pushed */
    private void write(double seconds, double load, LongFunction<String> keys) {
        double pause = PUSH_BYTES / (load * bytesPerSecond);
        for (double end = cluster.seconds() + seconds; cluster.seconds() < end; cluster.run(pause)) {
            writes++;
            Sample sample = new Sample(keys.apply(writes), writes, VALUE_BYTES);
            staleness.written(sample.key(), sample.number());
            nearStaleness.written(sample.key(), sample.number());
            written.put(sample.key(), sample).subscribe();
        }
    }

    private void recordFigures() {
        cluster.record("staleness-seconds", staleness.longestSeconds());
        cluster.record("staleness-seconds-of-others", nearStaleness.longestSeconds());
        cluster.record("copies", copies.of(far));
    }
}
