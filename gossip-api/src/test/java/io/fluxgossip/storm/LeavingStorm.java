package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import reactor.core.publisher.Mono;

/**
 * One randomized run in which healthy members leave while some pairs of them can never connect. Topics have few
 * holders, and some have readers. A leave must succeed within 3 s, unless its node has values without an owner that
 * only members behind such a cut could take. It must then name one of them. A successful leave loses no such value that
 * a staying member could keep.
 */
public final class LeavingStorm implements LongConsumer {

    /** The prefix of keys whose values end with their writer. */
    private static final String OWNED = "owned";

    @Override
    public void accept(long seed) {
        new Run(seed).run();
    }

    private static final class Run {
        private final SplittableRandom random;
        private final SimulatedCluster cluster;
        private final List<TopicSpec<String, String>> specs = new ArrayList<>();

        // The names of nodes, by the name of a topic
        private final Map<String, Set<String>> holders = new TreeMap<>();
        private final Map<String, Set<String>> writers = new TreeMap<>();

        private final List<List<String>> cuts = new ArrayList<>();
        private final boolean areCutsSilent;
        private int writes;

        /** Until then, a connection from before a silent cut may still be open. */
        private Duration silentUntil = Duration.ZERO;

        Run(long seed) {
            random = new SplittableRandom(seed);
            int size = seed % 40 == 0 ? 36 : random.nextInt(3, 9);
            List<String> names = IntStream.rangeClosed(1, size)
                    .mapToObj(number -> "n" + number)
                    .toList();
            areCutsSilent = random.nextBoolean();
            boolean hasRights = random.nextBoolean();
            Mode mode = oneOf(List.of(Mode.sync(), Mode.async(ofSeconds(1)), Mode.async(ofMinutes(1))));
            // Groups of topics have the same holders, as those of one service do. Node n2 leaves first.
            for (int group = random.nextInt(1, 4); group > 0; group--) {
                Set<String> holding = some(names, group == 1 ? "n2" : oneOf(names));
                Set<String> writing = hasRights && random.nextBoolean()
                        ? some(names, oneOf(List.copyOf(holding)))
                        : new TreeSet<>(names);
                for (int left = oneOf(List.of(1, 1, 5, 12)); left > 0; left--) {
                    String topic = group + "/" + left;
                    specs.add(TopicSpec.of(topic, Codec.utf8(), Codec.utf8()).mode(mode));
                    holders.put(topic, holding);
                    writers.put(topic, writing);
                }
            }
            Rights rights = (node, topic) ->
                    topic.equals(Rights.MODES) || mayWrite(node, topic) ? Rights.Access.WRITE : Rights.Access.READ;
            cluster = SimulatedCluster.of(size, seed, node -> node.rights(hasRights ? rights : Rights.ALL));
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private Set<String> some(List<String> names, String first) {
            Set<String> chosen = new TreeSet<>(Set.of(first));
            IntStream.range(0, random.nextInt(4)).forEach(further -> chosen.add(oneOf(names)));
            return chosen;
        }

        private boolean mayWrite(String node, String topic) {
            return writers.getOrDefault(topic, Set.of()).contains(node);
        }

        private List<String> running() {
            return cluster.nodes().stream().map(node -> node.id().name()).toList();
        }

        private List<String> holdersOf(TopicSpec<String, String> spec) {
            return running().stream()
                    .filter(holders.getOrDefault(spec.name(), Set.of())::contains)
                    .toList();
        }

        void run() {
            try (cluster) {
                cluster.advance(ofSeconds(15));
                if (random.nextBoolean()) {
                    write();
                    cluster.advance(ofSeconds(10));
                }
                cut("n2");
                for (int left = random.nextInt(3); left > 0; left--) {
                    cut(oneOf(running().subList(1, running().size())));
                }
                silentUntil = cluster.time().plusSeconds(areCutsSilent ? 100 : 0);
                cluster.advance(ofSeconds(oneOf(List.of(0, 1, 40, 100))));
                String leaving = "n2";
                for (int left = Math.min(3, running().size() - 2); left > 0; left--) {
                    if (writes == 0 || random.nextBoolean()) {
                        write();
                    }
                    cluster.advance(ofMillis(oneOf(List.of(0, 100, 30_000))));
                    leave(leaving);
                    cluster.advance(ofSeconds(15));
                    leaving = oneOf(running().subList(1, running().size()));
                }
            }
        }

        /** Cuts a node off from one other. All reach the first node, so none is taken for failed. */
        private void cut(String name) {
            String other = oneOf(
                    running().stream().skip(1).filter(any -> !any.equals(name)).toList());
            cuts.add(List.of(name, other));
            if (areCutsSilent) {
                cluster.cutSilently(List.of(name), List.of(other));
            } else {
                cluster.cut(List.of(name), List.of(other));
            }
        }

        private void write() {
            for (TopicSpec<String, String> spec : specs) {
                for (String name : holdersOf(spec)) {
                    Topic<String, String> topic = cluster.node(name).topic(spec);
                    if (mayWrite(name, spec.name()) && random.nextBoolean()) {
                        boolean isOwned = random.nextInt(3) == 0;
                        topic.put((isOwned ? OWNED : "k") + ++writes, name, isOwned ? Put.owned() : Put.plain())
                                .block();
                    }
                }
            }
        }

        private void leave(String name) {
            Map<TopicSpec<String, String>, Set<String>> held = new LinkedHashMap<>();
            specs.stream()
                    .filter(spec -> holdersOf(spec).contains(name))
                    .forEach(spec ->
                            held.put(spec, cluster.node(name).topic(spec).keys()));
            Set<String> needed = new TreeSet<>();
            held.forEach((spec, keys) -> needed.addAll(neededInVain(name, spec, keys)));

            // An exchange that the cut interrupts times out after 2 s. Only the next one, 4 s later, proves silence.
            Duration limit = ofSeconds(cluster.time().compareTo(silentUntil) < 0 ? 2 + 4 + 3 : 3);
            CompletableFuture<String> failure = cluster.node(name)
                    .leave(ofSeconds(30))
                    .thenReturn("")
                    .onErrorResume(error -> Mono.just(String.valueOf(error.getMessage())))
                    .toFuture();
            Duration time = cluster.runUntil(failure::isDone);

            String run = "leave of " + name + " in " + specs.get(0).config().mode()
                    + (areCutsSilent ? " with silent cuts " : " with cuts ") + cuts + ", holders "
                    + new LinkedHashSet<>(holders.values()) + " and writers " + new LinkedHashSet<>(writers.values())
                    + ": " + failure.join();
            if (needed.isEmpty()) {
                assertThat(failure.join()).as(run).isEmpty();
                assertThat(time).as(run).isLessThanOrEqualTo(limit);
            }
            if (!failure.join().isEmpty()) {
                assertThat(needed).as(run).anyMatch(member -> failure.join().contains(member + " "));
                return;
            }
            held.forEach((spec, keys) -> {
                List<String> keepers = holdersOf(spec).stream()
                        .filter(other -> mayWrite(other, spec.name()))
                        .toList();
                if (mayWrite(name, spec.name()) && !keepers.isEmpty()) {
                    assertThat(keepers.stream().flatMap(other -> cluster.node(other).topic(spec).keys().stream()))
                            .as(run)
                            .containsAll(lasting(keys));
                }
            });
        }

        private static List<String> lasting(Set<String> keys) {
            return keys.stream().filter(key -> !key.startsWith(OWNED)).toList();
        }

        /**
         * Returns the holders that a leave has to wait for, although its node cannot give them the keys that they lack.
         */
        private List<String> neededInVain(String name, TopicSpec<String, String> spec, Set<String> keys) {
            List<String> others = holdersOf(spec).stream()
                    .filter(other -> !other.equals(name))
                    .toList();
            Predicate<String> lacks = other -> !cluster.node(other)
                    .topic(spec)
                    .keys()
                    .containsAll(mayWrite(name, spec.name()) ? lasting(keys) : keys);
            if (!mayWrite(name, spec.name())) {
                // A reader's "leave() waits until they have them from a writer, or until its time limit."
                return others.stream().filter(lacks).toList();
            }
            List<String> keepers = others.stream()
                    .filter(other -> mayWrite(other, spec.name()))
                    .toList();
            List<String> takers = keepers.isEmpty() ? others : keepers;
            Predicate<String> isCut = other -> cuts.stream().anyMatch(pair -> pair.containsAll(List.of(name, other)));
            return takers.stream().allMatch(isCut.and(lacks)) ? takers : List.of();
        }
    }
}
