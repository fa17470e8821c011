package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.FAULT_DELAYS_THE_WRITE;
import static java.time.Duration.ofMillis;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights.Access;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Writes a topic that some members lack, may only read, or have no room for. Checks that these members delay no
 * others: while the cluster is calm, each write reaches all other members at the speed of pushes.
 */
final class FeedChecker implements Checker {

    static final String NAME = "feed";

    private static final int KEYS = 12;

    /** Time in which a push arrives, also if it is passed on or sent again: a window, and many latencies. */
    private static final int PROMPT = 1_000;

    private final World world;
    private final Map<Instance, Topic<String, Integer>> topics = new LinkedHashMap<>();

    /** The writes of a calm cluster whose arrival has not been checked yet. */
    private final List<Sent> onTheirWay = new ArrayList<>();

    private final Set<Instance> ready = new HashSet<>();
    private int writes;

    private record Sent(Instance writer, String key, int value, long at) {}

    FeedChecker(World world) {
        this.world = world;
    }

    static Access accessOf(String member, Plan plan) {
        int drawn = plan.has(Feature.RIGHTS) ? plan.choose("rights of " + member, 8) : 8;
        return drawn == 0 ? Access.NONE : drawn < 3 ? Access.READ : Access.WRITE;
    }

    private Access accessOf(Instance instance) {
        return accessOf(instance.name, world.plan);
    }

    private boolean isFull(Instance instance) {
        return world.plan.has(Feature.LIMITS) && world.plan.choose("feed is full at " + instance.name, 3) == 0;
    }

    private boolean mayWrite(Instance instance) {
        return accessOf(instance) == Access.WRITE && !isFull(instance);
    }

    private boolean mustHoldAll(Instance instance) {
        return accessOf(instance) != Access.NONE && !isFull(instance);
    }

    @Override
    public boolean hasEveryMemberRoom() {
        return topics.keySet().stream().noneMatch(this::isFull);
    }

    /** Returns whether a member that may only read is left with a write that the writers have lost in a crash. */
    boolean doesReaderHoldMore() {
        return topics.keySet().stream()
                .filter(reader -> accessOf(reader) == Access.READ)
                .flatMap(reader -> topicOf(reader).snapshot().entrySet().stream())
                .anyMatch(entry -> topics.keySet().stream()
                        .filter(writer -> accessOf(writer) == Access.WRITE)
                        .noneMatch(writer ->
                                entry.getValue().equals(topicOf(writer).get(entry.getKey()))));
    }

    private Topic<String, Integer> topicOf(Instance instance) {
        return Objects.requireNonNull(topics.get(instance));
    }

    @Override
    public void open(Instance instance) {
        if (!instance.isObserver() && !topics.containsKey(instance) && world.shouldOpen(instance, NAME)) {
            TopicSpec<String, Integer> spec = TopicSpec.of(NAME, Codec.utf8(), Codec.json(Integer.class))
                    .mode(world.plan.choose("window of the feed", 2) == 0 ? Mode.sync() : Mode.sync(ofMillis(200)));
            topics.put(
                    instance,
                    instance.node.topic(isFull(instance) ? spec.maxKeys(2).partial() : spec));
            topicOf(instance).ready().subscribe(null, closed -> {}, () -> ready.add(instance));
        }
    }

    @Override
    public void perform(Step step, Instance instance) {
        write(instance);
    }

    @Override
    public void probe() {
        List.copyOf(topics.keySet()).forEach(this::write);
    }

    private void write(Instance writer) {
        Topic<String, Integer> topic = topics.get(writer);
        if (topic != null && mayWrite(writer)) {
            writes++;
            // Each key has one writer, so that its values increase whatever the clocks say.
            Sent sent = new Sent(writer, writer.name + "/" + writes % KEYS, writes, world.now());
            topic.put(sent.key, sent.value).subscribe(version -> onWritten(sent), closed -> {});
        }
    }

    private void onWritten(Sent sent) {
        if (isCalmFor(World.SPREAD)) {
            onTheirWay.add(new Sent(sent.writer, sent.key, sent.value, world.now()));
        }
    }

    /** With few connections or in a tree, a push may wait for a connection, or for the repair of its path. */
    private boolean isCalmFor(long millis) {
        return world.calmFor() > millis
                && !world.plan.has(Feature.FEW_LINKS)
                && !world.plan.has(Feature.LARGE_CLUSTER)
                && !world.plan.has(Feature.SOME_MEMBERS);
    }

    @Override
    public void observe() {
        topics.keySet().removeIf(instance -> !instance.isUp() || instance.isLeaving);
        topics.keySet().stream()
                .filter(instance -> accessOf(instance) == Access.NONE)
                .forEach(instance -> world.check(
                        topicOf(instance).size() == 0, Check.FEED_IS_READ_WITHOUT_THE_RIGHT, instance::toString));
        List<Sent> due = onTheirWay.stream()
                .filter(sent -> world.now() - sent.at >= PROMPT + world.roundTrips(3))
                .toList();
        onTheirWay.removeAll(due);
        for (Sent sent : due) {
            topics.keySet().stream()
                    .filter(this::mustHoldAll)
                    .forEach(instance -> world.check(
                            Objects.requireNonNullElse(topicOf(instance).get(sent.key), 0) >= sent.value
                                    || FAULT_DELAYS_THE_WRITE.appliesIf(!isCalmFor(world.now() - sent.at)),
                            Check.FEED_WRITE_IS_LATE,
                            () -> instance + " lacks " + sent));
        }
    }

    /** A member that may only read passes nothing on, so it may hold more than the others. */
    @Override
    public void settled() {
        topics.keySet()
                .forEach(member -> world.check(ready.contains(member), Check.FEED_NEVER_READY, member::toString));
        topics.forEach((writer, written) -> topics.forEach((reader, read) -> world.check(
                !mayWrite(writer)
                        || !mustHoldAll(reader)
                        || (mayWrite(reader)
                                ? read.snapshot().equals(written.snapshot())
                                : read.keys().containsAll(written.keys())),
                Check.FEED_MEMBERS_DIFFER,
                () -> reader + " has " + read.snapshot() + ", and " + writer + " has " + written.snapshot())));
    }
}
