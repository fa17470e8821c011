package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.CONDITIONAL_WRITE_HAS_WAITED;
import static io.fluxgossip.storm.Exemption.DELETE_MAY_BE_FORGOTTEN;
import static io.fluxgossip.storm.Exemption.VALUE_MAY_HAVE_ENDED;
import static io.fluxgossip.storm.Exemption.VIEW_WAITS_FOR_READINESS;
import static java.time.Duration.ofMillis;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.store.HeapBudget;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Checks a plain topic: the last writer wins, conditions hold, and streams and views follow the entries. */
final class ValueChecker extends TopicChecker<Topic<String, String>> {

    private final Map<String, Write> byValue = new HashMap<>();

    private final List<Deletion> deletions = new ArrayList<>();

    /** For each node, the content that its streams have delivered, and what that should be. */
    private final Map<Instance, List<Follower>> followers = new HashMap<>();

    /** A removal with the value that its node had. */
    private record Deletion(Write removal, String value) {}

    private record Follower(
            String stream, Map<String, Object> content, Function<Map<String, String>, Map<String, ?>> query) {}

    ValueChecker(World world) {
        super(world, "values");
    }

    @Override
    Topic<String, String> openOn(Instance instance) {
        Topic<String, String> topic =
                instance.node.topic(configure(TopicSpec.of(name, Codec.utf8(), Codec.utf8()), instance));
        if (plan.has(Feature.NEARLY_FULL_HEAP) && plan.choose("nearly full", 2) == 0) {
            Internals.replicaOf(topic).capacity().chargeTo(nearlyFullBudget(), HeapBudget.Kind.VALUE);
        }
        Follower changes = new Follower("changes", new HashMap<>(), values -> values);
        topic.changes().subscribe(change -> {
            if (change instanceof Change.Put<String, String> put) {
                changes.content.put(put.key(), put.value());
                Write write = writeOf(put.value());
                write.version = write.version == null ? put.version() : write.version;
            } else if (change instanceof Change.Removed<String, String> removed) {
                changes.content.remove(removed.key());
                checkCause(instance, removed);
                writes.stream()
                        .filter(write -> write.value.isEmpty()
                                && removed.version().equals(write.version)
                                && !instance.isObserver())
                        .forEach(write -> write.holders.putIfAbsent(instance, world.now()));
            }
        });
        followers.put(instance, new ArrayList<>(List.of(changes)));
        if (plan.has(Feature.VIEWS)) {
            Follower view = new Follower(
                    "view",
                    new HashMap<>(),
                    values -> values.values().stream()
                            .collect(Collectors.groupingBy(ValueChecker::lastDigit, Collectors.counting())));
            topic.view()
                    .countBy((key, value) -> lastDigit(value))
                    .<Object>mapValues((digit, count) -> count)
                    .diffs(ofMillis(100))
                    .subscribe(diff -> diff.applyTo(view.content));
            followers.put(instance, List.of(changes, view));
        }
        return topic;
    }

    private static HeapBudget nearlyFullBudget() {
        HeapBudget budget = new HeapBudget(1 << 20);
        Replica ballast = Replica.empty(TopicConfig.of("ballast"), new NodeId("ballast", 1));
        ballast.capacity().chargeTo(budget, HeapBudget.Kind.VALUE);
        for (int i = 1; !budget.isNearlyFull(); i++) {
            ballast.write(new PendingWrite(Bytes.utf8("k" + i), Bytes.utf8("v".repeat(4_000))), i, 0);
        }
        return budget;
    }

    /** "An owned value disappears when its owner leaves, restarts or is declared failed", and not before. */
    private void checkCause(Instance instance, Change.Removed<String, String> removed) {
        Write write = byValue.get(removed.previous());
        if (removed.cause() == Change.Cause.OWNER_GONE
                && write != null
                && removed.version().equals(write.version)) {
            Instance owner = write.writer;
            long before = world.now() - 1;
            // The element can precede the event of the member.
            world.cluster
                    .scheduler()
                    .schedule(
                            () -> world.check(
                                    !instance.isUp()
                                            || !owner.isUp()
                                            || owner.isLeaving
                                            || !instance.hasListed(owner, before),
                                    Check.VALUES_HIDDEN_ALTHOUGH_ITS_OWNER_IS_PRESENT,
                                    () -> instance + " emits " + removed),
                            1,
                            TimeUnit.MILLISECONDS);
        }
    }

    private static String lastDigit(String value) {
        return value.substring(value.length() - 1);
    }

    Write writeOf(String value) {
        return Objects.requireNonNull(byValue.get(value), value);
    }

    @Override
    public void perform(Step step, Instance instance) {
        Topic<String, String> topic = topics.get(instance);
        if (topic == null || !step.action().needs.contains(Feature.VALUES) || step.action() == Action.CONVERGED) {
            return;
        }
        String key = "k" + step.target();
        String value = step.action() == Action.REMOVE ? "" : "v" + (100 + writes.size());
        String before = topic.get(key);
        Write write = new Write(world, instance, key, value);
        write.isOwned = step.action() == Action.PUT_OWNED;
        write.lifetime = step.action() == Action.PUT_EXPIRING ? step.amount() : 0;
        byValue.put(value, write);
        if (value.isEmpty() && before != null) {
            deletions.add(new Deletion(write, before));
        }
        Mono<Version> call = switch (step.action()) {
            case REMOVE -> topic.remove(key);
            case PUT_OWNED -> topic.put(key, value, Put.owned());
            case PUT_EXPIRING -> topic.put(key, value, Put.expiring(ofMillis(write.lifetime)));
            case PUT_IF -> conditional(topic, write, step.amount());
            default -> topic.put(key, value);
        };
        // "A write wins against every write that its node had received."
        submit(write, call.doOnNext(version -> {
            Version seen = before == null ? null : writeOf(before).version;
            if (seen != null) {
                world.check(
                        seen.compareTo(version) < 0,
                        Check.VALUES_WRITE_LOSES_AGAINST_A_SEEN_ONE,
                        () -> write + " after " + before);
            }
        }));
    }

    /** Returns a write on the condition that the key has no value, or that a certain write to it was the last. */
    private Mono<Version> conditional(Topic<String, String> topic, Write write, int variant) {
        String before = topic.get(write.key);
        List<Write> ofKey = writes.stream()
                .filter(other -> other.key.equals(write.key) && !other.value.isEmpty())
                .toList();
        Write expected =
                ofKey.isEmpty() || variant % 3 == 0 ? null : ofKey.get(Math.max(0, ofKey.size() - variant % 3));
        Version version = expected == null ? null : expected.version;
        boolean holds = before == null ? version == null : version != null && version.equals(writeOf(before).version);
        BooleanSupplier isImmediate = () -> world.now() == write.at && Objects.equals(before, topic.get(write.key));
        return topic.put(write.key, write.value, version == null ? Put.plain().ifAbsent() : Put.ifVersion(version))
                .doOnNext(written -> world.check(
                        holds || CONDITIONAL_WRITE_HAS_WAITED.appliesIf(world.now() > write.at),
                        Check.VALUES_CONDITION_IGNORED,
                        write::toString))
                .doOnError(
                        WriteConflictException.class,
                        conflict -> world.check(
                                !holds || CONDITIONAL_WRITE_HAS_WAITED.appliesIf(!isImmediate.getAsBoolean()),
                                Check.VALUES_FALSE_CONFLICT,
                                write::toString));
    }

    @Override
    List<Write> shownIn(Instance instance, String key, Object value) {
        return List.of(writeOf(value.toString()));
    }

    /** Whether this value of the key is the write or a newer one, or the write or a newer one has left no value. */
    @Override
    boolean accountsFor(Instance instance, @Nullable Object value, Write write) {
        if (value != null && !writeOf(value.toString()).isOlderThan(write)) {
            return true;
        }
        return writes.stream()
                .filter(other -> other.key.equals(write.key) && !other.isRefused && !other.isOlderThan(write))
                .filter(other -> other.value.isEmpty() || VALUE_MAY_HAVE_ENDED.appliesIf(mayHaveEnded(instance, other)))
                .anyMatch(end -> value == null
                        || DELETE_MAY_BE_FORGOTTEN.appliesIf(
                                mayBeForgotten(end) && !hasHeldInTurn(instance, writeOf(value.toString()), write)));
    }

    @Override
    Mono<Version> writeNewKey(Topic<String, String> topic, String key) {
        byValue.put("new", writes.get(0));
        return topic.put(key, "new");
    }

    @Override
    boolean mayLeaveTombstone(Write write) {
        return write.value.isEmpty() || write.isOwned || write.lifetime > 0;
    }

    @Override
    boolean removes(Write later, Write earlier) {
        return earlier.isOlderThan(later);
    }

    @Override
    long mostEntries(Instance instance) {
        return topic(instance).size();
    }

    @Override
    long entriesNeeded(Instance instance) {
        return topic(instance).snapshot().size();
    }

    @Override
    public void settled() {
        super.settled();
        // "A deleted value does not return, however long its holder was away", if the delete is on a disk.
        if (holders().size() == plan.members() && holders().stream().allMatch(this::hasRoom)) {
            deletions.stream()
                    .filter(deletion -> deletion.removal.isOnDisk)
                    .forEach(deletion -> world.check(
                            holders().stream()
                                    .noneMatch(member ->
                                            deletion.value.equals(topic(member).get(deletion.removal.key))),
                            Check.VALUES_DELETED_VALUE_RETURNS_FROM_A_DISK,
                            deletion::toString));
        }
        // A subscriber "never misses the latest value". "Each element equals the view's query, computed from scratch".
        for (Instance member : holders()) {
            for (Follower follower : followers.getOrDefault(member, List.of())) {
                boolean mayWait = follower.stream.equals("view") && follower.content.isEmpty() && !isReady(member);
                world.check(
                        follower.content.equals(
                                        follower.query.apply(topic(member).snapshot()))
                                || VIEW_WAITS_FOR_READINESS.appliesIf(mayWait),
                        follower.stream.equals("view") ? Check.VIEW_OUT_OF_DATE : Check.CHANGES_OUT_OF_DATE,
                        () -> describe(member) + ", its subscriber " + follower.content);
            }
        }
    }
}
