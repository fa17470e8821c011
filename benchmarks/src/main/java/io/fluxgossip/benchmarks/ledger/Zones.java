package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulation.MessageTally;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Scenarios in three zones, in which the nodes in turn write ten values of 300 B a second to 20 keys. */
final class Zones {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    private static final int KEYS = 20;
    private static final double LATE_SECONDS = 0.5;

    private final MeteredCluster cluster;

    /** The number of requests to relay that each node has been sent. */
    private final Map<String, Integer> relays = new TreeMap<>();

    private int writes;
    private long crossingEntries;
    private long crossingBytes;

    private Zones(MeteredCluster cluster, boolean areNamed) {
        this.cluster = cluster;
        cluster.useZones(3, areNamed);
        cluster.settle(node -> node.topic(SPEC));
        cluster.onMessage((from, to, message) -> {
            if (!cluster.areInOneZone(from, to)) {
                crossingEntries += MessageTally.entriesIn(message);
                crossingBytes += WireSize.bytesOf(message);
            }
            if (message instanceof Message.Push push && push.isForRelay()) {
                relays.merge(to, 1, Integer::sum);
            }
        });
    }

    /** Counts 30 s of writes. */
    static void steady(MeteredCluster cluster, boolean areNamed) {
        Zones zones = new Zones(cluster, areNamed);
        zones.write(30);
        zones.recordCrossings();
    }

    /** Replaces up to 12 nodes during the writes. Counts the entries that new nodes fetch as well. */
    static void rollingUpdate(MeteredCluster cluster) {
        Zones zones = new Zones(cluster, true);
        for (GossipNode old : cluster.nodes().stream().limit(12).toList()) {
            cluster.addOne();
            zones.write(5);
            old.leave().subscribe();
            cluster.secondsUntil(old::isDisposed);
            zones.write(5);
        }
        zones.recordCrossings();
    }

    /** The relay of the most writers loses power. Counts the next 30 s. */
    static void relayLost(MeteredCluster cluster) {
        Zones zones = new Zones(cluster, true);
        zones.write((cluster.size() + 9) / 10);
        String busiest = Collections.max(zones.relays.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        cluster.nodes().stream()
                .filter(node -> node.id().name().equals(busiest))
                .forEach(cluster::losePower);
        cluster.begin();
        AtomicInteger prompt = new AtomicInteger();
        for (GossipNode node : cluster.nodes()) {
            node.topic(SPEC).changes(Watch.<String>all().updatesOnly()).subscribe(change -> {
                if (change instanceof Change.Put<String, String> put
                        && cluster.seconds() - Double.parseDouble(put.value()) <= LATE_SECONDS) {
                    prompt.incrementAndGet();
                }
            });
        }
        int before = zones.writes;
        zones.write(30);
        int arrivals = (zones.writes - before) * cluster.nodes().size();
        cluster.record("percent-late", 100.0 * (arrivals - prompt.get()) / arrivals);
    }

    /** Each value is the time of its write, padded with spaces. */
    private void write(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            List<GossipNode> nodes = cluster.nodes();
            nodes.get(writes % nodes.size())
                    .topic(SPEC)
                    .put("key-" + writes % KEYS, String.format(Locale.ROOT, "%300.3f", cluster.seconds()))
                    .subscribe();
            writes++;
            cluster.run(0.1);
        }
    }

    private void recordCrossings() {
        cluster.record("copies-between-zones", (double) crossingEntries / writes);
        cluster.record("bytes-between-zones-per-write", (double) crossingBytes / writes);
    }
}
