package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/**
 * One randomized run in which members overwrite some keys to the end, while others crash in the middle of transfers,
 * restart and leave. The keys that are no longer written must become equal on all nodes meanwhile, no subscriber may
 * see a removal, and each topic must have the cluster's mode when it is ready. Every 25th seed has more than 32
 * members.
 */
public final class BusyStorm implements LongConsumer {

    private static final List<Mode> MODES = List.of(
            Mode.async(ofSeconds(1)),
            Mode.async(ofMillis(300)),
            Mode.sync(ofSeconds(1)),
            Mode.sync(),
            Mode.adaptive(ofSeconds(1)));

    /** The bound of the manual for an interval of a second, from when all nodes have noticed the departure. */
    private static final Duration AGREEMENT = ofSeconds(20);

    private static final Duration CALL_LIMIT = ofSeconds(60);

    /** Number of values of 1 kB that take more than one message. */
    private static final int BACKLOG_VALUES = 150;

    /** The checks of this storm, each of which has to run. */
    enum Check {
        MODE_WHEN_READY,
        SWITCHED_MODE_WHEN_READY,
        QUIET_KEYS_AFTER_AN_INTERRUPTED_TRANSFER,
        QUIET_KEYS_IN_A_LARGE_CLUSTER
    }

    private enum Step {
        CRASH_IN_A_TRANSFER,
        HASTY_LEAVE_IN_A_TRANSFER,
        RESTART,
        LEAVE,
        SWITCH_MODE
    }

    @Override
    public void accept(long seed) {
        new Run(seed).run();
    }

    private static final class Run {
        private final SplittableRandom random;
        private final SimulatedCluster cluster;
        private final TopicSpec<String, String> spec;
        private final boolean hasReaders;
        private final int size;
        private final int oneWayMillis;
        private final int pauseMillis;
        private final int busyKeys;

        /** The members that write to the end. */
        private final List<Topic<String, String>> feeds = new ArrayList<>();

        private final List<String> quietKeys = new ArrayList<>();
        private final List<String> removals = new ArrayList<>();
        private final List<Step> steps = new ArrayList<>();
        private Mode mode;
        private long millis;

        Run(long seed) {
            random = new SplittableRandom(seed);
            boolean isLarge = seed % 25 == 0;
            size = isLarge ? 34 : random.nextInt(2, 7);
            mode = oneOf(MODES);
            oneWayMillis = oneOf(List.of(1, 2, 25, 150));
            pauseMillis = isLarge ? 20 : oneOf(List.of(1, 4, 20, 100));
            busyKeys = oneOf(List.of(3, 20, 100));
            hasReaders = random.nextBoolean();
            spec = TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).mode(mode);
            Rights rights = hasReaders ? Rights.readOnly(name -> name.startsWith("reader")) : Rights.ALL;
            cluster = SimulatedCluster.of(size, seed, node -> node.rights(rights));
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        void run() {
            try (cluster) {
                cluster.latency(ofMillis(oneWayMillis));
                feeds.addAll(cluster.topics(spec));
                cluster.nodes().forEach(this::open);
                if (hasReaders) {
                    open(cluster.add("reader"));
                }
                if (random.nextBoolean()) {
                    open(cluster.add("observer", NodeSpec::observer));
                }
                for (int left = random.nextInt(1, 4); left > 0; left--) {
                    perform(left == 1 ? Step.CRASH_IN_A_TRANSFER : oneOf(List.of(Step.values())));
                    expect("equal quiet keys", AGREEMENT, this::areQuietKeysEqual);
                }
                writeUntil(ofSeconds(10), () -> false);
                assertThat(areQuietKeysEqual())
                        .as("%s: quiet keys stay equal", this)
                        .isTrue();
                assertThat(removals).as("%s: removals", this).isEmpty();
                Coverage.countIf(size > 32, Check.QUIET_KEYS_IN_A_LARGE_CLUSTER);
            }
        }

        private Topic<String, String> open(GossipNode node) {
            Topic<String, String> topic = node.topic(spec);
            topic.changes()
                    .ofType(Change.Removed.class)
                    .subscribe(removal ->
                            removals.add(removal.key() + " on " + node.id().name()));
            assertThat(await(topic.ready().then(Mono.fromSupplier(topic::mode))))
                    .as("%s: mode of the ready topic on %s", this, node.id())
                    .isEqualTo(mode);
            Coverage.count(mode.equals(spec.config().mode()) ? Check.MODE_WHEN_READY : Check.SWITCHED_MODE_WHEN_READY);
            return topic;
        }

        private void perform(Step step) {
            steps.add(step);
            String name = "x" + steps.size();
            GossipNode node = cluster.add(name);
            Topic<String, String> topic = open(node);
            writeUntil(ofMillis(random.nextInt(3_000)), () -> false);
            switch (step) {
                case CRASH_IN_A_TRANSFER -> interruptTransfer(node, () -> cluster.crash(name));
                case HASTY_LEAVE_IN_A_TRANSFER ->
                    interruptTransfer(
                            node,
                            () -> await(node.leave(ofMillis(oneWayMillis))
                                    .onErrorComplete()
                                    .thenReturn(name)));
                case RESTART -> {
                    interruptTransfer(node, () -> cluster.crash(name));
                    open(cluster.restart(name));
                }
                case LEAVE ->
                    await(topic.put(newQuietKey(), "last")
                            .then(node.leave(CALL_LIMIT))
                            .thenReturn(name));
                case SWITCH_MODE -> {
                    mode = oneOf(MODES);
                    await(topic.switchTo(mode, Scope.CLUSTER)
                            .then(node.leave(CALL_LIMIT))
                            .thenReturn(name));
                }
            }
            expect("the same members", CALL_LIMIT, this::areMembersKnown);
        }

        /**
         * Some nodes miss a write and a backlog. The sender overwrites that key, sends them the beginning of the
         * backlog, which then lacks the key, and ends.
         */
        private void interruptTransfer(GossipNode sender, Runnable end) {
            List<String> senders = List.of(sender.id().name());
            List<String> ahead = new ArrayList<>(List.of("n1"));
            List<String> behind = new ArrayList<>(List.of("n2"));
            double shareBehind = random.nextDouble();
            cluster.nodes().stream()
                    .map(node -> node.id().name())
                    .filter(name -> !List.of("n1", "n2", senders.get(0)).contains(name))
                    .forEach(name -> (random.nextDouble() < shareBehind ? behind : ahead).add(name));
            cluster.cutSilently(ahead, behind);
            cluster.cutSilently(senders, behind);
            String key = newQuietKey();
            Version last = feeds.get(0).put(key, "first").block();
            for (int number = 0; number < BACKLOG_VALUES; number++) {
                last = feeds.get(0).put(key + "/" + number, "x".repeat(1_000)).block();
            }
            quietKeys.add(key + "/0");
            await(sender.topic(spec).await(last));

            cluster.heal();
            cluster.cutSilently(ahead, behind);
            cluster.cutSilently(ahead, senders);
            // The overwrite must not arrive before the backlog.
            sender.topic(spec).switchTo(Mode.async(ofMinutes(1)), Scope.LOCAL).block();
            sender.topic(spec).put(key, "second").block();
            writeUntil(
                    ofSeconds(8),
                    () -> behind.stream()
                            .anyMatch(name -> cluster.node(name).topic(spec).containsKey(key + "/0")));
            Coverage.countIf(
                    behind.stream()
                            .map(name -> cluster.node(name).topic(spec))
                            .anyMatch(copy -> copy.containsKey(key + "/0") && !copy.containsKey(key)),
                    Check.QUIET_KEYS_AFTER_AN_INTERRUPTED_TRANSFER);
            end.run();
            writeUntil(ofSeconds(oneOf(List.of(0, 0, 3))), () -> false);
            cluster.heal();
        }

        private String newQuietKey() {
            String key = "quiet" + steps.size();
            quietKeys.add(key);
            return key;
        }

        private boolean areQuietKeysEqual() {
            List<Topic<String, String>> copies = cluster.topics(spec);
            return quietKeys.stream()
                    .allMatch(key -> copies.stream()
                            .allMatch(copy -> copy.containsKey(key)
                                    && Objects.equals(
                                            copy.get(key), feeds.get(0).get(key))));
        }

        private boolean areMembersKnown() {
            List<GossipNode> members = cluster.nodes().stream()
                    .filter(node -> !node.id().name().equals("observer"))
                    .toList();
            Set<NodeId> ids = members.stream().map(GossipNode::id).collect(Collectors.toSet());
            return members.stream()
                    .allMatch(node -> node.currentMembers().size() == ids.size() - 1
                            && node.currentMembers().stream().map(Member::id).allMatch(ids::contains));
        }

        private <T> T await(Mono<T> call) {
            CompletableFuture<T> result = call.toFuture();
            writeUntil(CALL_LIMIT, result::isDone);
            assertThat(result).as("%s: a call", this).isCompleted();
            return result.join();
        }

        private void expect(String what, Duration limit, BooleanSupplier condition) {
            writeUntil(limit, () -> millis % 100 == 0 && condition.getAsBoolean());
            assertThat(condition.getAsBoolean())
                    .as("%s: %s within %s", this, what, limit)
                    .isTrue();
        }

        /** Lets time pass. No other method does, so the writes never pause. */
        private void writeUntil(Duration limit, BooleanSupplier isDone) {
            for (long end = millis + limit.toMillis(); millis < end && !isDone.getAsBoolean(); millis++) {
                if (millis % pauseMillis == 0) {
                    oneOf(feeds)
                            .put("busy" + random.nextInt(busyKeys), "v" + millis)
                            .block();
                }
                cluster.advance(ofMillis(1));
            }
        }

        @Override
        public String toString() {
            return size + " writers of " + busyKeys + " keys every " + pauseMillis + " ms in " + mode + ", "
                    + 2 * oneWayMillis + " ms apart, after " + steps;
        }
    }
}
