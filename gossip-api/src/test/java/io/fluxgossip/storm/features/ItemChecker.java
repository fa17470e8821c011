package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.DELETE_MAY_BE_FORGOTTEN;
import static io.fluxgossip.storm.Exemption.STRICT_REMOVAL_HAS_WAITED;
import static io.fluxgossip.storm.Exemption.VALUE_MAY_HAVE_ENDED;

import io.fluxgossip.Codec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Checks sets, siblings and merge functions. In all three a key has items: elements, concurrent values, or the words
 * of a text that is merged by union. A write carries some items, and removes others that its writer has seen. An item
 * stays as long as one of its writes has not been removed.
 */
final class ItemChecker extends TopicChecker<ReadableTopic<String, ?>> {

    /** The amount of a step that adds or replaces an item in each kind of topic. */
    static final int ADDITION = 12;

    /** The amount of a step that removes the item of {@link #ADDITION}, just before another node adds it. */
    static final int CONTESTED_REMOVAL = 60;

    private final Action action;
    private final Map<Write, Effect> effects = new HashMap<>();

    /** The additions that were made while a removal on a strict node waited for the check of its topic. */
    private final Set<Write> duringStrictRemovals = new HashSet<>();

    /**
     * What a write does to the items of its key.
     *
     * @param possibly the earlier writes that may have reached the writer
     * @param certainly the earlier writes that the writer is known to have held
     * @param possiblyRemoved the items that the write replaces if they arrive while it waits for the check of its topic
     */
    private record Effect(
            Set<String> carried,
            Set<String> removed,
            Set<Write> possibly,
            Set<Write> certainly,
            Set<String> possiblyRemoved) {}

    ItemChecker(World world, String name, Action action) {
        super(world, name);
        this.action = action;
    }

    @Override
    ReadableTopic<String, ?> openOn(Instance instance) {
        Codec<String> text = Codec.utf8();
        return switch (action) {
            case WRITE_SET -> instance.node.topic(configureMerging(TopicSpec.set(name, text, text), instance));
            case WRITE_SIBLINGS ->
                instance.node.topic(configureMerging(TopicSpec.siblings(name, text, text), instance));
            default ->
                instance.node.topic(
                        configureMerging(TopicSpec.of(name, text, text).merging(ItemChecker::union), instance));
        };
    }

    private static String union(String one, String other) {
        return String.join(" ", itemsOf(one + " " + other));
    }

    private static Set<String> itemsOf(@Nullable Object value) {
        Set<String> items = new TreeSet<>();
        if (value instanceof Collection<?> collection) {
            collection.forEach(item -> items.add(item.toString()));
        } else if (value != null) {
            items.addAll(List.of(value.toString().split(" ", -1)));
        }
        return items;
    }

    @Override
    @SuppressWarnings("unchecked") // openOn has opened the kind of topic that belongs to the action
    public void perform(Step step, Instance instance) {
        ReadableTopic<String, ?> topic = topics.get(instance);
        if (step.action() != action || topic == null) {
            return;
        }
        String key = "k" + step.target() / 3;
        Set<String> seen = itemsOf(topic.get(key));
        boolean isRemoval = step.amount() % 5 < (action == Action.WRITE_SET ? 2 : 1);
        String item = action == Action.WRITE_SET ? "e" + step.amount() % 3 : "v" + (100 + writes.size());
        Set<String> carried = new TreeSet<>(isRemoval ? Set.of() : Set.of(item));
        Set<String> removed = new TreeSet<>(seen);
        boolean replacesAll = action != Action.WRITE_SET;
        Mono<Version> call;
        if (action == Action.WRITE_SET) {
            SetTopic<String, String> set = (SetTopic<String, String>) topic;
            removed.retainAll(isRemoval ? Set.of(item) : Set.of());
            call = isRemoval ? set.remove(key, item) : set.add(key, item);
        } else if (action == Action.WRITE_SIBLINGS) {
            SiblingsTopic<String, String> siblings = (SiblingsTopic<String, String>) topic;
            call = isRemoval ? siblings.remove(key) : siblings.put(key, item);
        } else {
            MergingTopic<String, String> merged = (MergingTopic<String, String>) topic;
            boolean isMerge = step.amount() % 5 > 2;
            replacesAll = isRemoval || !isMerge;
            carried.addAll(isMerge ? mergedItems(instance, key, seen) : Set.of());
            removed.removeAll(isMerge ? seen : Set.of());
            call = isRemoval ? merged.remove(key) : isMerge ? merged.merge(key, item) : merged.put(key, item);
        }
        // With wrong clocks, a node cannot tell which writes of others were made before its call.
        boolean isEarlyRemoval = isRemoval && !isReady(instance);
        if (isRemoval && removed.isEmpty() && (!isEarlyRemoval || plan.has(Feature.CLOCKS))) {
            return;
        }
        Effect effect = new Effect(carried, removed, new HashSet<>(), new HashSet<>(), new TreeSet<>());
        for (Write earlier : writesOf(key).toList()) {
            // "A remove before the topic is ready applies at once and again when it is ready".
            if (isEarlyRemoval || mayKnow(instance, earlier)) {
                effect.possibly.add(earlier);
                effect.possibly.addAll(effect(earlier).possibly);
                // A waiting write "replaces the values that have arrived meanwhile".
                if (isEarlyRemoval || (replacesAll && mayWriteAfterFetching(instance))) {
                    effect(earlier).carried.stream()
                            .filter(carries -> action != Action.WRITE_SET || carries.equals(item))
                            .forEach(effect.possiblyRemoved::add);
                }
            }
            boolean isHeld = earlier.holders.containsKey(instance)
                    || (earlier.version != null && Internals.replicaOf(topic).find(earlier.version) != null);
            if (isHeld && !mayHaveEnded(instance, earlier)) {
                effect.certainly.add(earlier);
            }
        }
        Set<String> named = isRemoval && action == Action.WRITE_SET ? Set.of(item) : removed;
        Write write =
                mergingWrite(instance, key, (isRemoval ? "" : "+" + carried) + (named.isEmpty() ? "" : "-" + named));
        write.isEarlyRemoval = isEarlyRemoval;
        effects.put(write, effect);
        if (step.amount() == CONTESTED_REMOVAL) {
            addSoonOnAnotherNode(instance, step.target());
        }
        submit(write, call);
        if (isEarlyRemoval) {
            // "A later write of another node wins", so the next step has to be later.
            world.advance(1);
        }
    }

    /** A removal lets time pass until its topic is ready, so a write during that wait cannot be a step of its own. */
    private void addSoonOnAnotherNode(Instance remover, int target) {
        Runnable addition = () -> holders().stream()
                .filter(other -> !other.equals(remover) && isReady(other) && !other.isLeaving && !world.isPaused(other))
                .findFirst()
                .ifPresent(other -> {
                    perform(new Step(action, other.number, target, ADDITION), other);
                    if (mayWriteAfterFetching(remover)) {
                        duringStrictRemovals.add(writes.getLast());
                    }
                });
        world.cluster.scheduler().schedule(addition, 2 + plan.choose("contest", 20), TimeUnit.MILLISECONDS);
    }

    /** Whether a node may have received an earlier write by the time at which it applies one that is called now. */
    private boolean mayKnow(Instance instance, Write earlier) {
        Version version = earlier.version;
        // A node whose clock was far ahead writes its values again with other versions.
        if (isReady(instance) && version != null && world.clockJumps == 0) {
            Replica replica = Internals.replicaOf(topic(instance));
            return earlier.holders.containsKey(instance)
                    || replica.containsVersion(version)
                    || replica.watermark(version.origin()) >= version.timestamp();
        }
        // A write that waits for the check is applied later, so one of this very moment can reach it too.
        long sentAt = mayWriteAfterFetching(instance) ? Math.min(earlier.at, world.now() - 1) : earlier.at;
        return world.mayHaveReached(earlier.writer, sentAt, instance);
    }

    /** "With either option, merge changes only this node's own value, so each node's writes end by themselves." */
    private List<String> mergedItems(Instance instance, String key, Set<String> seen) {
        return seen.stream()
                .filter(item ->
                        !hasLeases() || carriers(key, item).stream().anyMatch(write -> write.writer.equals(instance)))
                .toList();
    }

    private Effect effect(Write write) {
        return Objects.requireNonNull(effects.get(write));
    }

    private List<Write> carriers(String key, String item) {
        return writesOf(key)
                .filter(write -> effect(write).carried.contains(item))
                .toList();
    }

    @Override
    List<Write> shownIn(Instance instance, String key, Object value) {
        List<Write> shown = new ArrayList<>();
        for (String item : itemsOf(value)) {
            List<Write> carriers = carriers(key, item);
            world.check(!carriers.isEmpty(), name, Check.ITEM_THAT_WAS_NEVER_WRITTEN, () -> describe(instance));
            if (carriers.size() == 1) {
                shown.addAll(carriers);
            }
        }
        return shown;
    }

    @Override
    boolean accountsFor(Instance instance, @Nullable Object value, Write write) {
        Set<String> items = itemsOf(value);
        Effect effect = effect(write);
        boolean lacksRemoved = effect.removed.stream()
                .filter(items::contains)
                .allMatch(item -> carriers(write.key, item).stream()
                        .anyMatch(carrier -> !isRemoved(instance, carrier, write)
                                && writesOf(write.key)
                                        .filter(other ->
                                                other.holders.getOrDefault(instance, Long.MAX_VALUE) < world.now())
                                        .filter(other ->
                                                effect(other).removed.contains(item) && !mayHaveEnded(instance, other))
                                        .noneMatch(other -> isRemoved(instance, carrier, other))));
        return hasCarried(instance, items, write, new HashMap<>())
                && (lacksRemoved || VALUE_MAY_HAVE_ENDED.appliesIf(mayHaveEnded(instance, write)));
    }

    /** Whether a node that holds the removal must not show the items of the carrier that it has removed. */
    private boolean isRemoved(Instance instance, Write carrier, Write removal) {
        return effect(removal).certainly.contains(carrier)
                && (hasHeldInTurn(instance, carrier, removal)
                        || !DELETE_MAY_BE_FORGOTTEN.appliesIf(mayBeForgotten(removal)));
    }

    /**
     * Whether the node has each item of a write, or the items of a later write that has removed it. So only a removal
     * or the end of a lifetime leaves a key without items. "An element that one node adds and another removes is in the
     * set." "Both values are kept until a node that has seen them writes the key."
     *
     * @param known the results for later writes, of which there are too many chains to follow each
     */
    private boolean hasCarried(Instance instance, Set<String> items, Write write, Map<Write, Boolean> known) {
        Boolean result = known.get(write);
        if (result == null) {
            result = effect(write).carried.stream()
                            .allMatch(item -> items.contains(item)
                                    || removersOf(write, item)
                                            .anyMatch(later -> hasCarried(instance, items, later, known)))
                    || VALUE_MAY_HAVE_ENDED.appliesIf(mayHaveEnded(instance, write))
                    || STRICT_REMOVAL_HAS_WAITED.appliesIf(duringStrictRemovals.contains(write));
            known.put(write, result);
        }
        return result;
    }

    private Stream<Write> removersOf(Write write, String item) {
        return writesOf(write.key)
                .filter(later -> effect(later).possibly.contains(write))
                .filter(later -> effect(later).removed.contains(item)
                        || effect(later).possiblyRemoved.contains(item));
    }

    /**
     * "An element of a set, or one node's sibling, ends an hour after its last write." The item stays as long as the
     * last write that carries it.
     */
    @Override
    Write lastRenewal(Write write) {
        // "With owned(), a node's writes end when it fails, leaves or restarts", whichever node has added the item
        // last.
        if (write.isOwned && write.writer.isUp()) {
            return write;
        }
        return writesOf(write.key)
                .filter(later -> !Collections.disjoint(effect(later).carried, effect(write).carried))
                .reduce(write, (earlier, later) -> later);
    }

    @Override
    boolean removes(Write later, Write earlier) {
        return !Collections.disjoint(effect(later).removed, effect(earlier).carried);
    }

    @Override
    String slotOf(Write write) {
        return action == Action.WRITE_SET ? write.key + write.value.substring(1) : write.key;
    }

    @Override
    @SuppressWarnings("unchecked") // as in perform
    Mono<Version> writeNewKey(ReadableTopic<String, ?> topic, String key) {
        return switch (action) {
            case WRITE_SET -> ((SetTopic<String, String>) topic).add(key, "new");
            case WRITE_SIBLINGS -> ((SiblingsTopic<String, String>) topic).put(key, "new");
            default -> ((MergingTopic<String, String>) topic).put(key, "new");
        };
    }

    @Override
    long entriesNeeded(Instance instance) {
        long items = topic(instance).snapshot().values().stream()
                .mapToLong(value -> itemsOf(value).size())
                .sum();
        return items * (world.members().size() + 1);
    }
}
