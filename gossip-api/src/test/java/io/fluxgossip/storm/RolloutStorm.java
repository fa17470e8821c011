package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One randomized rolling update with default settings. As a platform does, it stops an old instance for each new one
 * that is ready, while a fault keeps the new instances from the old ones for up to ten minutes. Each instance has to
 * hold all values at the moment at which it is ready.
 */
public final class RolloutStorm implements LongConsumer {

    /** The names of two members that run all the time, and do not open the topic. */
    private static final List<String> BYSTANDERS = List.of("n1", "n2");

    private static final Duration STEP = ofMillis(500);

    /** The checks of this storm, each of which has to run. */
    enum Check {
        READY_DURING_THE_FAULT,
        READY_AFTER_THE_FAULT
    }

    private enum Fault {
        FIREWALL_DROPS,
        FIREWALL_REJECTS,
        /** The firewall begins to drop while the first new instances are joining or fetching. */
        FIREWALL_DURING_START,
        WRONG_PORT,
        LOOKUP_IS_EMPTY,
        LOOKUP_HANGS
    }

    @Override
    public void accept(long seed) {
        try (SimulatedCluster cluster = SimulatedCluster.of(BYSTANDERS.size(), seed)) {
            new Run(cluster, new SplittableRandom(seed)).run();
        }
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final SplittableRandom random;
        private final Fault fault;
        private final boolean hasBystanders;
        private final TopicSpec<String, String> spec;
        private final int latencyMillis;
        private final Map<String, String> values = new TreeMap<>();
        private final Deque<String> old = new ArrayDeque<>();
        private final List<String> fresh = new ArrayList<>();

        /** What each new instance that is not ready yet holds at the moment at which it is. */
        private final List<CompletableFuture<Map<String, String>>> atReadiness = new ArrayList<>();

        private boolean isFaulty;

        Run(SimulatedCluster cluster, SplittableRandom random) {
            this.cluster = cluster;
            this.random = random;
            fault = List.of(Fault.values()).get(random.nextInt(Fault.values().length));
            hasBystanders = random.nextInt(3) == 0;
            Mode mode = random.nextInt(3) == 0 ? Mode.async(ofMinutes(1)) : Mode.sync();
            spec = TopicSpec.of("articles", Codec.utf8(), Codec.utf8()).mode(mode);
            latencyMillis = random.nextInt(3) == 0 ? 300 : 1;
        }

        void run() {
            int instances = random.nextInt(1, 7);
            int surge = random.nextInt(1, Math.min(3, instances) + 1);
            startOldInstances(instances);
            isFaulty = fault != Fault.FIREWALL_DURING_START;
            IntStream.range(0, surge).forEach(first -> startNewInstance());
            if (!isFaulty) {
                cluster.advance(ofMillis(random.nextInt(14 * latencyMillis)));
                isFaulty = true;
                applyFirewall();
            }
            roll(instances, surge, ofSeconds(random.nextInt(20, 600)));
            isFaulty = false;
            cluster.heal();
            roll(instances, surge, ofMinutes(5));

            assertThat(old)
                    .as("old instances five minutes after %s has ended", fault)
                    .isEmpty();
            fresh.forEach(name ->
                    assertThat(cluster.node(name).topic(spec).snapshot()).containsAllEntriesOf(values));
        }

        private void startOldInstances(int count) {
            if (!hasBystanders) {
                BYSTANDERS.forEach(cluster::crash);
            }
            cluster.latency(ofMillis(latencyMillis));
            IntStream.range(0, count).forEach(index -> old.add("old" + index));
            old.forEach(name -> cluster.add(name, node -> node.seeds(lookup())).topic(spec));
            cluster.advance(ofSeconds(30));
            for (String name : old) {
                Topic<String, String> topic = cluster.node(name).topic(spec);
                for (int index = random.nextInt(name.equals("old0") ? 1 : 0, 40); index > 0; index--) {
                    values.put(name + "/" + index, "value " + index);
                    topic.put(name + "/" + index, "value " + index).block();
                }
            }
            cluster.runUntil(() ->
                    old.stream().allMatch(name -> cluster.node(name).topic(spec).size() == values.size()));
        }

        /** Lists the bystanders if there are any, and otherwise all instances, every five seconds. */
        private Seeds lookup() {
            return () -> Flux.interval(Duration.ZERO, ofSeconds(5), cluster.scheduler())
                    .map(tick -> hasBystanders ? BYSTANDERS.stream() : Stream.concat(old.stream(), fresh.stream()))
                    .map(names -> names.map(name -> new Address(name, 1)).toList());
        }

        private Seeds faultyLookup() {
            return () -> lookup().addresses()
                    .filter(addresses -> !isFaulty || fault != Fault.LOOKUP_HANGS)
                    .map(addresses -> isFaulty && fault == Fault.LOOKUP_IS_EMPTY ? List.<Address>of() : addresses)
                    .map(addresses -> isFaulty && fault == Fault.WRONG_PORT ? withWrongPort(addresses) : addresses);
        }

        /** The simulated network has one port on each host, so a host without a node stands for a closed port. */
        private static List<Address> withWrongPort(List<Address> addresses) {
            return addresses.stream()
                    .map(address -> new Address("closed-" + address.host(), 1))
                    .toList();
        }

        private void startNewInstance() {
            String name = "new" + fresh.size();
            fresh.add(name);
            GossipNode node = cluster.add(name, settings -> settings.seeds(faultyLookup()));
            Topic<String, String> topic = node.topic(spec);
            if (random.nextBoolean()) {
                topic.put("started/" + name, "yes", Put.owned()).block();
            }
            atReadiness.add(
                    node.ready().then(Mono.fromSupplier(topic::snapshot)).toFuture());
            if (isFaulty) {
                applyFirewall();
            }
        }

        private void applyFirewall() {
            if (fault == Fault.FIREWALL_REJECTS) {
                cluster.cut(fresh, old);
            } else if (fault == Fault.FIREWALL_DROPS || fault == Fault.FIREWALL_DURING_START) {
                cluster.cutSilently(fresh, old);
            }
        }

        private void roll(int instances, int surge, Duration time) {
            for (long step = time.dividedBy(STEP); step > 0 && !old.isEmpty(); step--) {
                cluster.advance(STEP);
                List<CompletableFuture<Map<String, String>>> ready =
                        atReadiness.stream().filter(CompletableFuture::isDone).toList();
                ready.forEach(held -> assertThat(held.join())
                        .as("what an instance holds when it is ready despite %s", fault)
                        .containsAllEntriesOf(values));
                Coverage.countIf(
                        !ready.isEmpty(), isFaulty ? Check.READY_DURING_THE_FAULT : Check.READY_AFTER_THE_FAULT);
                atReadiness.removeIf(CompletableFuture::isDone);
                while (old.size() > instances - (fresh.size() - atReadiness.size())) {
                    stop(cluster.node(old.remove()));
                }
                while (fresh.size() < instances && atReadiness.size() < surge) {
                    startNewInstance();
                }
            }
        }

        /** The platform goes on whether or not the instance has handed over. */
        private void stop(GossipNode node) {
            node.leave().onErrorComplete().subscribe();
            cluster.runUntil(node::isDisposed);
        }
    }
}
