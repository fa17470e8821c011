package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.SetMultimap;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of confirmations that belongs to one open topic, and the tasks that wait for its writes. */
final class TopicWaits {

    final OpenTopic open;

    /** Are passed the states of peers that exchanges show. */
    final Set<CatchUp> listeners = new LinkedHashSet<>();

    /** Are passed the answers to the exchanges of this node. */
    final Set<DigestPoll> digestPolls = new LinkedHashSet<>();

    final CollectorChoice collectors;

    private final TaskScheduler.Task check;
    private final Set<Runnable> onNextChange = new LinkedHashSet<>();

    /** The tasks that wait for a write, by its origin and timestamp. */
    private final Map<NodeId, SetMultimap<Long, Runnable>> onArrival = new TreeMap<>();

    /** Null until the first check of staleness. */
    private @Nullable ProvenMembers proven;

    TopicWaits(TaskScheduler scheduler, OpenTopic open, CollectorChoice collectors) {
        this.open = open;
        this.check = scheduler.task(this::onChanged);
        this.collectors = collectors;
    }

    /** Returns what the checks of staleness have proven. The first call starts to follow the members. */
    ProvenMembers followMembers(List<NodeId> present) {
        if (proven == null) {
            proven = new ProvenMembers(present);
        }
        return proven;
    }

    void onMembersChanged(List<NodeId> present, long nowMillis) {
        if (proven != null) {
            proven.onMembersChanged(present, nowMillis);
        }
    }

    /** Runs a task once, after the replica has applied or refused entries. */
    void awaitChange(Runnable task) {
        onNextChange.add(task);
        open.onNextChange(check::runSoon);
    }

    /** Runs the tasks that await a change, although the replica has not changed. */
    void wakeWaiting() {
        check.runSoon();
    }

    /** Runs a task once, when this node holds a write or its watermark has passed it. */
    void awaitArrival(Version version, Runnable task) {
        onArrival
                .computeIfAbsent(version.origin(), origin -> new SetMultimap<>(new TreeMap<>()))
                .add(version.timestamp(), task);
        open.onNextChange(check::runSoon);
    }

    void cancel(Runnable task) {
        onNextChange.remove(task);
    }

    void cancel(Version version, Runnable task) {
        SetMultimap<Long, Runnable> writes = onArrival.get(version.origin());
        if (writes != null) {
            writes.remove(version.timestamp(), task);
            if (writes.isEmpty()) {
                onArrival.remove(version.origin());
            }
        }
    }

    /** Writes beyond the watermark are checked one by one, since a gap or a refusal must not delay later ones. */
    private void onChanged() {
        List<Runnable> due = new ArrayList<>(onNextChange);
        onNextChange.clear();
        onArrival.forEach((origin, writes) -> {
            for (long timestamp : reachedOf(origin, writes.keys())) {
                due.addAll(writes.removeAll(timestamp));
            }
        });
        onArrival.values().removeIf(SetMultimap::isEmpty);
        if (!onArrival.isEmpty()) {
            open.onNextChange(check::runSoon);
        }
        due.forEach(Runnable::run);
    }

    private List<Long> reachedOf(NodeId origin, Set<Long> ascending) {
        long last = open.replica().heldWrites().lastTimestampOf(origin);
        return ascending.stream()
                .takeWhile(timestamp -> timestamp <= last)
                .filter(timestamp -> isReached(open, new Version(timestamp, origin)))
                .toList();
    }

    /** Whether this node has stored the write, or knows all writes of its history up to it. */
    static boolean isReached(OpenTopic topic, Version version) {
        return topic.replica().watermark(version.origin()) >= version.timestamp()
                || topic.replica().containsVersion(version)
                || isKeyKnown(topic, version);
    }

    /** Whether this node can name the key of a write, because it holds the write or has recently replaced it. */
    static boolean isKeyKnown(OpenTopic topic, Version version) {
        return !topic.replica().holdsEvents()
                && topic.replica().heldWrites().keyHashOf(version).isPresent();
    }

    void close() {
        check.cancel();
    }
}
