package io.fluxgossip.rsocket;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.storm.SampleSize;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The ordinary life of a healthy cluster raises no counter that an alert watches, and logs no error. */
@Tag("slow")
class NoFalseAlarmsTest {

    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final List<String> WATCHED = List.of(
            GossipMeter.REFUSED.meterName(),
            GossipMeter.RUNS_REFUSED.meterName(),
            GossipMeter.WRITES_REFUSED,
            GossipMeter.UNREADABLE);

    /** The ways in which a node can be given its seeds. */
    enum Seed {
        ADDRESSES,
        HOST_NAMES,
        DNS,
        LOOKUP,
        BALANCER,
        ADVERTISED_NAME
    }

    private final Cluster cluster = new Cluster();
    private final LogLines log = LogLines.ofAll();
    private final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    private final AtomicInteger balanced = new AtomicInteger();
    private final StallingProxy balancer =
            new StallingProxy(() -> addressesAt("127.0.0.1")[balanced.getAndIncrement() % ports.size()]);

    /** The watched counters of all nodes. A registry loses them when their node closes. */
    private final List<Meter> counters = new CopyOnWriteArrayList<>();

    private final List<MemberEvent> failures = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
        balancer.close();
        log.close();
    }

    private Address[] addressesAt(String host) {
        return ports.stream().map(port -> new Address(host, port)).toArray(Address[]::new);
    }

    private GossipNode start(String version, int index, Seed kind) {
        Seeds seeds = switch (kind) {
            case ADDRESSES, ADVERTISED_NAME -> Seeds.fixed(addressesAt("127.0.0.1"));
            case HOST_NAMES -> Seeds.fixed(addressesAt("localhost"));
            case DNS ->
                () -> Flux.fromIterable(ports)
                        .concatMap(
                                port -> Seeds.dns("localhost", port).addresses().next())
                        .flatMapIterable(found -> found)
                        .buffer();
            case LOOKUP -> Seeds.lookedUp("registry", Mono.just(List.of(addressesAt("localhost"))));
            case BALANCER -> Seeds.fixed(balancer.address());
        };
        MeterRegistry meters = new SimpleMeterRegistry();
        meters.config().onMeterAdded(meter -> {
            if (WATCHED.contains(meter.getId().getName())) {
                counters.add(meter);
            }
        });
        GossipNode node = cluster.start(
                version + index,
                settings -> settings.bind("127.0.0.1", ports.get(index))
                        .advertise(kind == Seed.ADVERTISED_NAME ? "localhost" : "127.0.0.1", ports.get(index))
                        .seeds(seeds)
                        .meters(meters)
                        .node(spec -> spec.expectedMembers(2)));
        node.members().ofType(MemberEvent.Failed.class).subscribe(failures::add);
        node.topic(FLAGS).put(version + index, "on").block(Cluster.LIMIT);
        return node;
    }

    @ParameterizedTest
    @EnumSource
    void startRollingUpdateAndScalingDownCountNoRefusal(Seed kind) {
        List<GossipNode> nodes = new ArrayList<>();
        IntStream.range(0, 3).forEach(index -> nodes.add(start("old", index, kind)));
        for (int index = 0; index < 3; index++) {
            awaitReady(nodes);
            nodes.get(index).leave(Cluster.LIMIT).block(Cluster.LIMIT);
            nodes.set(index, start("new", index, kind));
        }
        awaitReady(nodes);
        nodes.get(2)
                .leave(Cluster.LIMIT)
                .then(nodes.get(1).leave(Cluster.LIMIT))
                .block(Cluster.LIMIT);

        assertThat(nodes.get(0).topic(FLAGS).size()).isEqualTo(6);
        assertThat(counters)
                .as("%s", log.warnings())
                .isNotEmpty()
                .allMatch(meter -> meter.measure().iterator().next().getValue() == 0);
        assertThat(failures).isEmpty();
        assertThat(log.count("itself")).isZero();
        assertThat(log.errors()).isEmpty();
    }

    private static void awaitReady(List<GossipNode> nodes) {
        Await.until(
                "all have met",
                () -> nodes.stream().allMatch(node -> node.currentMembers().size() == 2));
        Flux.fromIterable(nodes).flatMap(GossipNode::ready).blockLast(Cluster.LIMIT);
    }

    @Test
    void leaveWithBusyConvergedStreamsDropsNoErrorAndFailsAWaitingSubscriber() {
        GossipNode writer = cluster.start("writer");
        Disposable writes = Flux.interval(ofMillis(1))
                .onBackpressureDrop()
                .concatMap(tick -> writer.topic(FLAGS).put("sale", "v" + tick))
                .onErrorComplete(NodeClosedException.class)
                .subscribe();
        for (int run = 0; run < SampleSize.of(6, 15); run++) {
            GossipNode node = cluster.start("reader" + run, settings -> settings.seeds(Seeds.fixed(writer.address())));
            Topic<String, String> flags = node.topic(FLAGS);
            List<CompletableFuture<?>> waiting = IntStream.range(9, 29)
                    .<CompletableFuture<?>>mapToObj(
                            many -> flags.converged(Ack.of(many)).next().toFuture())
                    .toList();
            Stream.of(Ack.all(), Ack.holders(), Ack.of(2))
                    .forEach(ack -> flags.converged(ack).subscribe(null, closed -> {}));

            flags.converged(Ack.holders()).take(2).then(node.leave()).block(Cluster.LIMIT);

            waiting.forEach(first -> assertThat(first)
                    .failsWithin(Cluster.LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(NodeClosedException.class));
        }
        writes.dispose();

        assertThat(log.errors()).isEmpty();
    }
}
