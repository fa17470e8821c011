package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * A random run that checks each confirmation and each converged state against the values that the other nodes show at
 * that moment. It draws topics that are open on some members only, hot keys behind backlogs, loss, partitions, crashes,
 * a pair that cannot connect, quiet hours, and in half of the runs nodes of the release. Half of the runs have 1 to 3
 * nodes. Half are <i>crowded</i>: all nodes subscribe, and have so few connections that relays are congested and
 * inquiries are shared. In <i>tight</i> runs the topic fills up, so that members drop the values of absent owners.
 */
final class ConvergedStorm {

    /** Each seed begins a day later, since generations of nodes must increase within a process. */
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final int STEPS = 50;

    /** Number of keys that the storm writes, apart from owned keys and fillers. */
    private static final int PLAIN_KEYS = 14;

    private static final String FILLER = "filler";

    private static final List<String> ACKS = List.of("all", "holders", "holders");

    /** The checks of this storm, each of which has to run. */
    enum Check {
        CONFIRMATION,
        CONVERGED_STATE,
        FIRST_ELEMENT,
        PROGRESS_UNDER_WRITES
    }

    private final SplittableRandom random;
    private final VersionLoader release;
    private final VersionLoader today;
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final VirtualWire wire;
    private final boolean isMixed;
    private final boolean isSync;
    private final boolean isCrowded;
    private final boolean isTight;
    private final int size;
    private final int maxLinks;
    private final Map<String, Node> nodes = new TreeMap<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** All writes by their value, which is unique. */
    private final Map<String, Write> writes = new HashMap<>();

    private final Map<String, Write> newest = new TreeMap<>();
    private final Map<String, Write> newestDelete = new HashMap<>();

    /** Orders what happens at the same virtual time. */
    private long tick;

    /** One run of a node. */
    private static final class Node {
        private final String name;
        private final TopicNode topicNode;
        private final boolean usesTopic;

        /** The tick since which the topic has been open; the highest number while it is not. */
        private long openedAt = Long.MAX_VALUE;

        Node(String name, TopicNode holder, boolean usesTopic) {
            this.name = name;
            this.topicNode = holder;
            this.usesTopic = usesTopic;
        }
    }

    private record Write(String key, long timestamp, Node writer, long tick) {
        boolean isRefused() {
            return timestamp == 0;
        }

        boolean isAtLeast(Write other) {
            return timestamp != other.timestamp
                    ? timestamp > other.timestamp
                    : writer.name.compareTo(other.writer.name) >= 0;
        }

        @Override
        public String toString() {
            return key + " of " + writer.name + " at " + timestamp;
        }
    }

    ConvergedStorm(long seed, VersionLoader release, VersionLoader today) {
        this.release = release;
        this.today = today;
        random = new SplittableRandom(seed);
        isMixed = random.nextBoolean();
        time.advanceTimeTo(START.plus(Duration.ofDays(Math.floorMod(seed, 50_000))));
        wire = new VirtualWire(time, random.split());
        isSync = random.nextBoolean();
        isCrowded = random.nextBoolean();
        isTight = random.nextBoolean();
        size = random.nextBoolean() ? 1 + random.nextInt(3) : 4 + random.nextInt(4);
        maxLinks = isCrowded ? 1 + random.nextInt(3) : 16;
    }

    /** Runs the storm, and returns the first violation or an empty list. */
    List<String> run() {

        boolean isOnAll = random.nextBoolean();
        for (int i = 0; i < size; i++) {
            start("n" + i, isOnAll || i % 2 == 0);
        }
        time.advanceTimeBy(ofSeconds(3));
        if (open().size() > 2 && random.nextInt(isCrowded ? 2 : 4) == 0) {
            wire.block("n0", "n2");
        }
        for (int i = 0; i < STEPS && violations.isEmpty(); i++) {
            act();
            time.advanceTimeBy(ofMillis(random.nextInt(400)));
        }
        settle();
        checkProgress(isOnAll);
        wire.failures().forEach(failure -> fail("a frame was refused: " + failure));
        nodes.values().forEach(node -> node.topicNode.stop());
        time.dispose();
        return violations.stream().limit(1).toList();
    }

    private void fail(String what) {
        violations.add((isSync ? "sync" : "async") + (isMixed ? ", mixed: " : ": ") + what);
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private List<Node> open() {
        return nodes.values().stream().filter(node -> node.openedAt <= tick).toList();
    }

    /** The first node always runs this build. */
    private void start(String name, boolean usesTopic) {
        VersionLoader version = isMixed && !name.equals("n0") && random.nextBoolean() ? release : today;
        List<String> seeds =
                nodes.keySet().stream().filter(other -> !other.equals(name)).toList();
        TopicNode holder = version.startTopicNode(name, seeds, wire, time, random.nextLong(), isSync, maxLinks);
        Node node = new Node(name, holder, usesTopic);
        nodes.put(name, node);
        openTopic(node);
    }

    private void openTopic(Node node) {
        if (node.usesTopic && nodes.containsValue(node)) {
            node.topicNode.open(isTight ? PLAIN_KEYS + 2 * size : 100_000);
            node.openedAt = ++tick;
            if (isCrowded) {
                subscribe(node, any(ACKS));
            }
        }
    }

    private void endTopic(Node node) {
        node.openedAt = Long.MAX_VALUE;
        subscribers.stream()
                .filter(subscriber -> subscriber.node == node)
                .toList()
                .forEach(Subscriber::cancel);
    }

    private void act() {
        if (open().isEmpty()) {
            return;
        }
        Node node = any(open());
        switch (random.nextInt(32)) {
            case 0, 1 -> wire.lose(random.nextBoolean() ? 0 : random.nextDouble() * 0.3);
            case 2 -> wire.cutOff(Set.of(node.name));
            case 3, 4 -> wire.cutOff(Set.of());
            case 5 -> crash(any(List.copyOf(nodes.values())));
            case 6 -> {
                endTopic(node);
                node.topicNode.close(() -> time.schedule(() -> openTopic(node), 1, TimeUnit.SECONDS));
            }
            case 7 -> {
                settle();
                time.advanceTimeBy(random.nextInt(100) == 0 ? ofHours(2) : ofSeconds(15));
            }
            case 8, 9, 10 -> subscribe(node, any(ACKS));
            case 11 -> subscribers.stream().findFirst().ifPresent(Subscriber::cancel);
            case 12, 13, 14 -> writeAroundBacklog(node);
            case 17 -> leave(node);
            case 18, 19, 20 -> confirm(write(node, TopicNode.OWNED + random.nextInt(2) + node.name, "v" + tick));
            case 21 ->
                newest.values().stream()
                        .filter(write -> write.writer() == node && write.key().startsWith(TopicNode.OWNED))
                        .findFirst()
                        .ifPresent(this::confirm);
            case 22 -> fillWhileCutOff(node);
            case 15, 16 -> confirm(write(node, "deleted", random.nextBoolean() ? "" : "v" + tick));
            default -> confirm(write(node, "hot" + random.nextInt(4), "v" + tick));
        }
    }

    /** A node that has not left after two seconds, for example because it is cut off, is killed. */
    private void leave(Node node) {
        endTopic(node);
        node.topicNode.leave();
        time.advanceTimeBy(ofSeconds(2));
        crash(node);
    }

    private void crash(Node node) {
        endTopic(node);
        nodes.remove(node.name);
        wire.kill(node.name);
        wire.unblock(node.name);
        node.topicNode.stop();
        time.advanceTimeBy(ofMillis(100 + random.nextInt(3_000)));
        start(node.name, node.usesTopic);
    }

    private Write write(Node node, String key, String value) {
        // As a task of the scheduler, so that the write is recorded before a subscriber is called.
        List<Write> made = new ArrayList<>();
        time.schedule(() -> made.add(writeNow(node, key, value)));
        return made.get(0);
    }

    private Write writeNow(Node node, String key, String value) {
        Write write = new Write(key, node.topicNode.write(key, value), node, ++tick);
        if (write.isRefused()) {
            return write;
        }
        BinaryOperator<Write> newer = (one, other) -> one.isAtLeast(other) ? one : other;
        writes.put(value, write);
        newest.merge(key, write, newer);
        if (value.isEmpty()) {
            newestDelete.merge(key, write, newer);
        }
        return write;
    }

    private void writeAroundBacklog(Node node) {
        String key = "hot" + random.nextInt(4);
        confirm(write(node, key, "v" + tick));
        Node second = random.nextBoolean() ? node : any(open());
        for (int i = 0; i < 8; i++) {
            write(second, "backlog" + i, tick + "x".repeat(1_400));
        }
        write(second, key, "v" + tick);
    }

    /** Cuts a node off until it has lost its members, and fills its topic at the expense of their values. */
    private void fillWhileCutOff(Node node) {
        if (isTight) {
            wire.cutOff(Set.of(node.name));
            time.advanceTimeBy(ofSeconds(40));
            IntStream.range(0, PLAIN_KEYS + 2 * size).forEach(i -> write(node, FILLER + i, "v" + tick));
            wire.cutOff(Set.of());
            time.advanceTimeBy(ofSeconds(10));
        }
    }

    // Safety

    private long now() {
        return time.now(TimeUnit.MILLISECONDS);
    }

    /** Whether this node may have hidden or dropped an owned value since that time, or a newer one of its key. */
    private boolean mayHaveLostOwner(Node node, Write write, long sinceMillis) {
        return Exemption.OWNER_HAS_ENDED.appliesIf(write.key().startsWith(TopicNode.OWNED)
                && Stream.of(write, newest.getOrDefault(write.key(), write))
                        .anyMatch(one -> one.writer() != node
                                && !node.topicNode
                                        .membersSince(sinceMillis)
                                        .contains(one.writer().topicNode.id())));
    }

    private boolean hasEndedWithItsTopic(Write write) {
        return Exemption.OWNED_VALUE_WAS_DROPPED.appliesIf(isTight
                && write.key().startsWith(TopicNode.OWNED)
                && write.writer().openedAt > write.tick()
                && (write.writer().openedAt > tick
                        || !shows(write.writer().topicNode.values(), write)));
    }

    /** Whether these values contain a write or a newer one of its key. */
    private boolean shows(Map<String, String> values, Write write) {
        String value = values.get(write.key());
        Write shown = value == null ? newestDelete.get(write.key()) : writes.get(value);
        return shown != null && shown.isAtLeast(write);
    }

    private List<Write> lackedBy(Node node, List<Write> some, long sinceMillis) {
        Map<String, String> values = node.topicNode.values();
        return some.stream()
                .filter(write -> !shows(values, write))
                .filter(write -> !mayHaveLostOwner(node, write, sinceMillis))
                .toList();
    }

    private List<Write> writesOf(Map<String, String> values) {
        return values.values().stream()
                .map(value -> Objects.requireNonNull(writes.get(value)))
                .toList();
    }

    /** Checks the confirmations of a write. */
    private void confirm(Write write) {
        long askedMillis = now();
        long askedTick = ++tick;
        if (!write.isRefused()) {
            write.writer().topicNode.whenHeld(write.timestamp(), any(ACKS), names -> {
                for (Node node : open()) {
                    Coverage.countIf(names.contains(node.name) && node != write.writer(), Check.CONFIRMATION);
                    if (names.contains(node.name)
                            && !lackedBy(node, List.of(write), askedMillis).isEmpty()
                            && !Exemption.CONFIRMER_MAY_HAVE_RESTARTED.appliesIf(node.openedAt >= askedTick)
                            && !hasEndedWithItsTopic(write)) {
                        fail(node.name + " has confirmed " + write + " and does not show it");
                    }
                }
            });
        }
    }

    private void subscribe(Node node, String ack) {
        subscribers.add(new Subscriber(node, ack));
    }

    private final class Subscriber {
        private final Node node;
        private final String ack;
        private final Map<Node, List<Write>> heldAtFirst = new LinkedHashMap<>();
        private final Runnable cancel;

        /** The ticks of the subscription and of the elements. */
        private final List<Long> ticks = new ArrayList<>(List.of(++tick));

        private final List<Long> times = new ArrayList<>(List.of(now()));

        private Map<String, String> last = Map.of();

        Subscriber(Node node, String ack) {
            this.node = node;
            this.ack = ack;
            counted()
                    .filter(other -> other.openedAt <= tick)
                    .forEach(other -> heldAtFirst.put(other, writesOf(other.topicNode.values())));
            cancel = node.topicNode.converged(ack, this::check);
        }

        private Stream<Node> counted() {
            Set<String> members = node.topicNode.members();
            return nodes.values().stream().filter(other -> other == node || members.contains(other.topicNode.id()));
        }

        void cancel() {
            cancel.run();
            subscribers.remove(this);
        }

        private void check(Map<String, String> state) {
            // This state was captured after the element before last. A member that opened the topic since may lack it.
            long pinnedAfter = ticks.get(Math.max(0, ticks.size() - 2));
            long pinnedAfterMillis = times.get(Math.max(0, times.size() - 2));
            List<Node> steady =
                    counted().filter(other -> other.openedAt < pinnedAfter).toList();
            Coverage.countIf(steady.size() > 1 && !state.isEmpty(), Check.CONVERGED_STATE);
            List<String> lacking = new ArrayList<>();
            steady.forEach(other -> lackedBy(other, writesOf(state), pinnedAfterMillis).stream()
                    .limit(1)
                    .forEach(write -> lacking.add(other.name + " lacks " + write)));
            counted()
                    .filter(other -> !other.usesTopic && !ack.equals("holders"))
                    .forEach(other -> lacking.add(other.name + " lacks the topic"));
            if (!lacking.isEmpty()) {
                fail(this + " has emitted, but " + lacking);
            }
            writesOf(last).stream()
                    .filter(write -> !shows(state, write) && !mayHaveLostOwner(node, write, pinnedAfterMillis))
                    .forEach(write -> fail(this + " has gone back before " + write));
            if (ticks.size() == 1) {
                steady.forEach(other -> checkBarrier(other, state));
            }
            ticks.add(++tick);
            times.add(now());
            last = state;
        }

        /** Checks that the first element contains what another node held. */
        private void checkBarrier(Node other, Map<String, String> first) {
            for (Write write : heldAtFirst.getOrDefault(other, List.of())) {
                Coverage.countIf(other != node, Check.FIRST_ELEMENT);
                if (!shows(first, write)
                        && Stream.of(node, other).noneMatch(one -> mayHaveLostOwner(one, write, times.get(0)))) {
                    fail("the first element of " + this + " lacks " + write + ", which " + other.name + " held");
                }
            }
        }

        @Override
        public String toString() {
            return "converged(" + ack + ") on " + node.name;
        }
    }

    // Progress

    private void await(String what, BooleanSupplier condition, Runnable meanwhile) {
        for (int step = 0; violations.isEmpty() && !condition.getAsBoolean(); step++) {
            if (step == 1_200) {
                fail("not within five minutes: " + what + "; "
                        + open().stream()
                                .map(node -> node.name + " shows " + writesOf(new TreeMap<>(node.topicNode.values())))
                                .toList());
            }
            meanwhile.run();
            time.advanceTimeBy(ofMillis(250));
        }
    }

    /** Ends all faults but the blocked pair, and waits without writes until the holders are equal. */
    private void settle() {
        wire.lose(0);
        wire.cutOff(Set.of());
        await(
                "open topics",
                () -> nodes.values().stream().allMatch(node -> !node.usesTopic || node.openedAt <= tick),
                () -> {});
        await(
                "equal replicas",
                () -> open().stream()
                                        .map(node -> node.topicNode.values())
                                        .distinct()
                                        .count()
                                == 1
                        && fillersOf(open().get(0)).isEmpty(),
                () -> open().forEach(node -> fillersOf(node).forEach(key -> write(node, key, ""))));
    }

    private static List<String> fillersOf(Node node) {
        return node.topicNode.values().keySet().stream()
                .filter(key -> key.startsWith(FILLER))
                .sorted()
                .toList();
    }

    private void checkProgress(boolean isOnAll) {
        if (!violations.isEmpty()) {
            return;
        }
        subscribe(open().get(0), "holders");
        List<Subscriber> served = subscribers.stream()
                .filter(subscriber -> isOnAll || subscriber.ack.equals("holders"))
                .toList();
        Write first = write(any(open()), "busy", "v" + tick);
        await(
                "elements under constant writes",
                () -> served.stream().allMatch(subscriber -> shows(subscriber.last, first)),
                () -> write(any(open()), "busy", "v" + tick));
        Coverage.countIf(open().size() > 1, Check.PROGRESS_UNDER_WRITES);
        settle();
        await(
                "the state of all members as the last element",
                () -> served.stream()
                        .allMatch(subscriber -> subscriber.last.equals(subscriber.node.topicNode.values())),
                () -> {});
    }
}
