package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.testing.SimulatedCluster.Counts;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The course of each {@link Event}, and the figures that only this event has. Costs are counted for a fixed time
 * wherever possible, so that they include the traffic that follows the event, and also the idle traffic of that time.
 */
final class Scenarios {

    private static final TopicSpec<String, String> TOPIC = TopicSpec.of("state", Codec.utf8(), Codec.utf8());
    private static final String VALUE = "v".repeat(64);

    static final Mode ASYNC = Mode.async(Duration.ofSeconds(1));

    private Scenarios() {}

    // Members come and go

    /** All nodes start within a second. Counts 60 s. */
    static void coldStart(MeteredCluster cluster, int seeds) {
        cluster.start(seeds, Scenarios::topic);
        cluster.record("seconds-until-agreed", cluster.secondsUntil(cluster::membersAgree));
        cluster.runTo(60);
        recordDialsPerPair(cluster);
    }

    /** Counts 30 s, from 10 s after the nodes of a new cluster agree and are up. Idle is two minutes later. */
    static void afterAgreement(MeteredCluster cluster) {
        cluster.start(3, Scenarios::topic);
        cluster.secondsUntil(cluster::membersAgree);
        cluster.secondsUntil(() -> cluster.nodes().stream().allMatch(Scenarios::isUp));
        cluster.run(10);
        cluster.begin();
        cluster.run(30);
        cluster.end();
        double early = cluster.bytesPerNode();
        cluster.run(90);
        cluster.begin();
        cluster.run(30);
        cluster.record("bytes-relative-to-idle", early / cluster.bytesPerNode());
    }

    private static boolean isUp(GossipNode node) {
        return node.currentHealth().state() == Health.State.UP;
    }

    /** Counts the fifth minute of a cluster without writes. */
    static void idle(MeteredCluster cluster, int topics) {
        cluster.settle(node -> topics(node, topics));
        cluster.run(150);
        cluster.begin();
        cluster.run(60);
        cluster.record("bytes-per-node-and-second", cluster.bytesPerNode() / 60);
    }

    /** One node joins after writes have pruned the push tree, and 5 s later a key is written. Counts 30 s. */
    static void join(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        writeEachSecond(cluster, 10);
        AtomicLong copies = new AtomicLong();
        cluster.onMessage((from, to, message) -> copies.addAndGet(
                message instanceof Message.Push push ? push.delta().entryCount() : 0));
        cluster.begin();
        cluster.add(1);
        cluster.secondsUntil(cluster::membersAgree);
        cluster.runTo(5);
        copies.set(0);
        recordDelayOfAWrite(cluster);
        cluster.run(2);
        cluster.record("copies-of-next-write", (double) copies.get() / cluster.size());
        cluster.runTo(30);
    }

    /** A node joins 1 s after another one has crashed, which the members have yet to detect. Counts 30 s. */
    static void joinAfterCrash(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        writeEachSecond(cluster, 1);
        cluster.crash(List.of(cluster.middle()));
        cluster.run(1);
        cluster.begin();
        CompletableFuture<@Nullable Void> ready = cluster.addOne().ready().toFuture();
        cluster.record("seconds-until-ready", cluster.secondsUntil(ready::isDone));
        cluster.runTo(30);
    }

    /** Three nodes with 100 Mbit/s join members that hold 2,000 values of 1 kB, 10 s apart. */
    static void joinWithState(MeteredCluster cluster) {
        TopicSpec<String, Sample> spec = TopicSpec.of("state", Codec.utf8(), Sample.CODEC);
        cluster.settle(node -> node.topic(spec));
        Flux<Sample> samples = Flux.range(1, 2_000).map(number -> new Sample("key-" + number, number, 1_000));
        cluster.middle()
                .topic(spec)
                .putAll(samples.map(sample -> Map.entry(sample.key(), sample)))
                .subscribe();
        cluster.run(20);
        cluster.begin();
        Copies copies = new Copies();
        cluster.onMessage(copies);
        cluster.roundTrip(Duration.ofMillis(3));
        cluster.useAllAsSeeds();
        double mostCopies = 0;
        for (int join = 0; join < 3; join++) {
            GossipNode joiner = cluster.addOne();
            cluster.bandwidth(joiner, 12_500_000);
            Sample.putBy(joiner.topic(spec).changes()).subscribe(sample -> copies.onNewEntry(joiner, sample));
            cluster.run(10);
            mostCopies = Math.max(mostCopies, copies.of(joiner));
        }
        cluster.record("copies", mostCopies);
    }

    /** The cluster grows by half, to its full size, within a second. Counts 30 s. */
    static void scaleOut(MeteredCluster cluster) {
        int added = cluster.size() / 3;
        cluster.settle(cluster.size() - added, Scenarios::topic);
        cluster.add(added);
        cluster.record("seconds-until-agreed", cluster.secondsUntil(cluster::membersAgree));
        cluster.runTo(30);
    }

    /** Up to ten nodes are replaced, the oldest first: a new node starts, 5 s later an old one leaves, and 5 s pass. */
    static void rollingUpdate(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        List<GossipNode> replaced = cluster.nodes().stream().limit(10).toList();
        for (GossipNode old : replaced) {
            cluster.add(1);
            cluster.run(4);
            old.leave().subscribe();
            cluster.run(5);
        }
        cluster.secondsUntil(cluster::membersAgree);
        cluster.record("dials-per-replaced-node", (double) cluster.total(Counts::dials) / replaced.size());
    }

    // Failures

    /** One node is cut off for some seconds. Counts these and 30 s more. */
    static void absence(MeteredCluster cluster, int seconds) {
        cluster.settle(Scenarios::topic);
        GossipNode absent = cluster.middle();
        AtomicLong suspicions = new AtomicLong();
        cluster.nodes().stream()
                .filter(node -> !node.equals(absent))
                .forEach(node -> node.members()
                        .ofType(MemberEvent.Suspected.class)
                        .filter(suspected -> !suspected.member().id().equals(absent.id()))
                        .subscribe(suspected -> suspicions.incrementAndGet()));
        cluster.cutOff(List.of(absent));
        cluster.run(seconds);
        cluster.heal();
        cluster.record("seconds-until-back", cluster.secondsUntil(cluster::membersAgree));
        cluster.runTo(seconds + 30);
        cluster.count("suspicions-of-healthy", suspicions.get());
    }

    /** One node crashes. Counts 30 s. */
    static void crash(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        cluster.crash(List.of(cluster.middle()));
        cluster.record("seconds-until-detected", cluster.secondsUntil(cluster::membersAgree));
        cluster.runTo(30);
    }

    /** Counts two minutes, from two minutes after all nodes have detected a crash. */
    static void deadAddress(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        cluster.crash(List.of(cluster.middle()));
        cluster.secondsUntil(cluster::membersAgree);
        cluster.run(120);
        cluster.begin();
        cluster.run(120);
        cluster.record("failed-dials-per-minute", cluster.total(Counts::failedDials) / 2.0);
    }

    /** A third of the nodes crash at once. Counts 30 s. */
    static void thirdCrashes(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        int lost = cluster.third().size();
        cluster.crash(cluster.third());
        cluster.record("seconds-until-detected", cluster.secondsUntil(cluster::membersAgree));
        recordChecks(cluster, lost * (cluster.size() - lost));
        cluster.runTo(30);
    }

    /** A third of the nodes are cut off. Counts 240 s. */
    static void thirdCutOff(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        List<GossipNode> third = cluster.third();
        cluster.cutOff(third);
        cluster.record("seconds-until-detected", cluster.secondsUntil(() -> cluster.isSplit(third)));
        recordChecks(cluster, 2 * third.size() * (cluster.size() - third.size()));
        cluster.runTo(240);
    }

    /** A third is cut off until both sides have detected it, and all nodes write 120 B keys in turn. Counts 30 s. */
    static void heal(MeteredCluster cluster, int writes) {
        cluster.settle(Scenarios::topic);
        List<GossipNode> third = cluster.third();
        List<GossipNode> nodes = cluster.nodes();
        cluster.cutOff(third);
        cluster.secondsUntil(() -> cluster.isSplit(third));
        for (int i = 0; i < writes; i++) {
            topic(nodes.get(i % nodes.size()))
                    .put("key-" + (1_000 + i), "v".repeat(112))
                    .subscribe();
        }
        cluster.run(30);
        cluster.begin();
        cluster.heal();
        cluster.record(
                "seconds-until-healed",
                cluster.secondsUntil(() -> cluster.membersAgree()
                        && nodes.stream().allMatch(node -> topic(node).size() == writes)));
        cluster.runTo(30);
        recordDialsPerPair(cluster);
    }

    // Writes

    /** One node writes ten keys a second. Counts 10 s, after the push tree is pruned. */
    static void oneWriter(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        writeEachSecond(cluster, 10);
        cluster.begin();
        for (int i = 0; i < 100; i++) {
            topic(cluster.middle()).put("key-" + i, VALUE).subscribe();
            cluster.run(0.1);
        }
        cluster.record("bytes-per-node-and-write", cluster.bytesPerNode() / 100);
        recordDelayOfAWrite(cluster);
    }

    /** All nodes subscribe to {@code staleAfter(30 s, holders)}, and write ten times a second in turn. Counts 60 s. */
    static void allCheckStaleness(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        writeTenTimesASecond(cluster, 30);
        cluster.begin();
        writeTenTimesASecond(cluster, 60);
        double bytesWithout = cluster.bytesPerNode();
        long messagesWithout = cluster.total(Counts::messages);
        AtomicLong alarms = new AtomicLong();
        for (GossipNode node : cluster.nodes()) {
            topic(node)
                    .staleAfter(Duration.ofSeconds(30), Ack.holders())
                    .filter(isStale -> isStale)
                    .subscribe(isStale -> alarms.incrementAndGet());
            cluster.run(3.75 / cluster.size());
        }
        cluster.begin();
        writeTenTimesASecond(cluster, 60);
        cluster.count("false-alarms", alarms.get());
        cluster.record("extra-bytes-per-node-and-second", (cluster.bytesPerNode() - bytesWithout) / 60);
        cluster.record(
                "extra-messages-per-node-and-second",
                (cluster.total(Counts::messages) - messagesWithout) / 60.0 / cluster.size());
    }

    private static void writeTenTimesASecond(MeteredCluster cluster, int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            topic(cluster.nodes().get(i % cluster.size()))
                    .put("key-" + i % 100, VALUE)
                    .subscribe();
            cluster.run(0.1);
        }
    }

    /** Each node updates an owned value every 10 s. Counts the second and third round. */
    static void presence(MeteredCluster cluster, Mode mode) {
        TopicSpec<String, String> spec = TOPIC.mode(mode);
        cluster.settle(node -> node.topic(spec));
        for (int round = 0; round < 3; round++) {
            if (round == 1) {
                cluster.begin();
            }
            for (GossipNode node : cluster.nodes()) {
                node.topic(spec)
                        .put(node.id().name(), VALUE + round, Put.owned())
                        .subscribe();
                cluster.run(10.0 / cluster.size());
            }
        }
        cluster.record("bytes-per-node-and-write", cluster.bytesPerNode() / (2 * cluster.size()));
    }

    /** One node switches the topic of all nodes to async mode. Counts 30 s. */
    static void modeSwitch(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        Mode async = Mode.async(Duration.ofSeconds(1));
        topic(cluster.middle()).switchTo(async, Scope.CLUSTER).subscribe();
        cluster.secondsUntil(() ->
                cluster.nodes().stream().allMatch(node -> topic(node).mode().equals(async)));
        cluster.runTo(30);
    }

    /** Each node has an owned value with a lifetime of 45 s. Counts 30 s, in the middle of which the values expire. */
    static void expiry(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        Put expiring = Put.owned().expiring(Duration.ofSeconds(45));
        cluster.nodes()
                .forEach(node ->
                        topic(node).put(node.id().name(), VALUE, expiring).subscribe());
        cluster.run(30);
        cluster.begin();
        cluster.secondsUntil(
                () -> cluster.nodes().stream().allMatch(node -> topic(node).size() == 0));
        cluster.runTo(30);
    }

    // Confirmations

    /** One node makes an acknowledged write each second. Counts ten writes, after five others. */
    static void acknowledgedWrites(MeteredCluster cluster, Ack ack) {
        cluster.settle(Scenarios::topic);
        String writer = cluster.middle().id().name();
        Set<String> asked = new HashSet<>();
        cluster.onMessage((from, to, message) -> {
            if (message instanceof Message.ReceiptRequest) {
                asked.add(to);
            }
        });
        IntStream.range(0, 5).forEach(i -> writeAcknowledged(cluster, ack));
        cluster.begin();
        long askedInTotal = 0;
        for (int i = 0; i < 10; i++) {
            asked.clear();
            writeAcknowledged(cluster, ack);
            askedInTotal += asked.size();
        }
        cluster.record("dials-of-writer-per-write", cluster.increase(writer, Counts::dials) / 10.0);
        cluster.record("members-asked-per-write", askedInTotal / 10.0);
    }

    /** All nodes subscribe to {@code converged} at once. Counts until each has its first state. */
    static void allSubscribe(MeteredCluster cluster) {
        cluster.settle(Scenarios::topic);
        writeEachSecond(cluster, 1);
        cluster.run(4);
        cluster.begin();
        AtomicLong served = new AtomicLong();
        cluster.nodes()
                .forEach(node ->
                        topic(node).converged(Ack.holders()).next().subscribe(state -> served.incrementAndGet()));
        cluster.record("seconds-until-served", cluster.secondsUntil(() -> served.get() == cluster.size()));
        cluster.record("messages-per-node-and-member", cluster.total(Counts::messages) / (2 * pairs(cluster)));
    }

    // Singletons and memory

    /** All nodes start within a second as candidates of one singleton. Counts 60 s. */
    static void singletonStart(MeteredCluster cluster) {
        cluster.start(3, Scenarios::runSingleton);
        cluster.runTo(60);
    }

    /** One more candidate of a singleton joins. Counts 10 s. */
    static void singletonJoin(MeteredCluster cluster) {
        cluster.settle(Scenarios::runSingleton);
        cluster.add(1);
        cluster.runTo(10);
    }

    /** Each node writes a key to each of 50 topics. Counts 30 s. The nodes share the entries, as they have one heap. */
    static void heap(MeteredCluster cluster) {
        long withoutNodes = Heap.reachableBytes();
        cluster.settle(node -> topics(node, 50));
        cluster.record("heap-mb-per-empty-node", (Heap.reachableBytes() - withoutNodes) / 1e6 / cluster.size());
        for (GossipNode node : cluster.nodes()) {
            topics(node, 50).forEach(topic -> topic.put(node.id().name(), VALUE).subscribe());
            cluster.run(10.0 / cluster.size());
        }
        cluster.runTo(30);
        cluster.record("heap-mb-per-node", (Heap.reachableBytes() - withoutNodes) / 1e6 / cluster.size());
    }

    // Steps of several events

    private static Topic<String, String> topic(GossipNode node) {
        return node.topic(TOPIC);
    }

    private static List<Topic<String, String>> topics(GossipNode node, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> node.topic(TopicSpec.of("topic-" + i, Codec.utf8(), Codec.utf8())))
                .toList();
    }

    private static void runSingleton(GossipNode node) {
        node.singleton("job").run(stop -> stop).subscribe();
    }

    private static void writeEachSecond(MeteredCluster cluster, int writes) {
        for (int i = 0; i < writes; i++) {
            topic(cluster.middle()).put("key-" + i, VALUE).subscribe();
            cluster.run(1);
        }
    }

    /** Writes a key, and advances time by a second, or until the write is acknowledged if that takes longer. */
    private static void writeAcknowledged(MeteredCluster cluster, Ack ack) {
        AtomicLong acknowledged = new AtomicLong();
        Mono<?> write = topic(cluster.middle()).put("key", VALUE, Put.heldBy(ack, Duration.ofMinutes(1)));
        write.subscribe(version -> acknowledged.incrementAndGet());
        cluster.run(1);
        cluster.secondsUntil(() -> acknowledged.get() == 1);
    }

    private static void recordDelayOfAWrite(MeteredCluster cluster) {
        topic(cluster.middle()).put("timed", VALUE).subscribe();
        cluster.record(
                "millis-until-write-arrives",
                cluster.millisUntil(() ->
                        cluster.nodes().stream().allMatch(node -> topic(node).containsKey("timed"))));
    }

    /** Records the indirect probes and failed dials so far, for each pair of a node and a member that it has lost. */
    private static void recordChecks(MeteredCluster cluster, int losses) {
        long checks = cluster.messages(Message.PingReq.class) + cluster.total(Counts::failedDials);
        cluster.record("checks-per-lost-member", (double) checks / losses);
    }

    private static void recordDialsPerPair(MeteredCluster cluster) {
        cluster.record("dials-per-pair", cluster.total(Counts::dials) / pairs(cluster));
    }

    private static double pairs(MeteredCluster cluster) {
        return cluster.size() * (cluster.size() - 1) / 2.0;
    }
}
