package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The state of confirmations that belongs to one open topic, and the tasks that wait for its writes. */
final class TopicWaits {

    final OpenTopic open;

    /** Are passed the states of peers that exchanges show. */
    final Set<PeerState.Listener> listeners = new LinkedHashSet<>();

    final CollectorChoice collectors;

    private final Agenda.Task check;
    private final Set<Runnable> onNextChange = new LinkedHashSet<>();

    /** The tasks that wait for a write, by its origin and timestamp. */
    private final Map<NodeId, NavigableMap<Long, Set<Runnable>>> onArrival = new TreeMap<>();

    TopicWaits(ReceiptContext parts, OpenTopic open) {
        this.open = open;
        this.check = parts.agenda.task(this::onChanged);
        this.collectors = new CollectorChoice(parts, open);
    }

    /** Runs a task once, after the replica has applied or refused entries. */
    void awaitChange(Runnable task) {
        onNextChange.add(task);
        open.onNextChange(check::runSoon);
    }

    /** Runs a task once, when this node holds a write or its watermark has passed it. */
    void awaitArrival(Version version, Runnable task) {
        onArrival
                .computeIfAbsent(version.origin(), origin -> new TreeMap<>())
                .computeIfAbsent(version.timestamp(), timestamp -> new LinkedHashSet<>())
                .add(task);
        open.onNextChange(check::runSoon);
    }

    void cancel(Runnable task) {
        onNextChange.remove(task);
    }

    void cancel(Version version, Runnable task) {
        onArrival.computeIfPresent(version.origin(), (origin, writes) -> {
            writes.computeIfPresent(
                    version.timestamp(), (time, tasks) -> tasks.remove(task) && tasks.isEmpty() ? null : tasks);
            return writes.isEmpty() ? null : writes;
        });
    }

    /** Writes beyond the watermark are checked one by one, since a gap or a refusal must not delay later ones. */
    private void onChanged() {
        List<Runnable> due = new ArrayList<>(onNextChange);
        onNextChange.clear();
        onArrival.forEach((origin, writes) -> writes.headMap(
                        open.replica().heldWrites().lastTimestampOf(origin), true)
                .entrySet()
                .removeIf(
                        write -> isReached(open, new Version(write.getKey(), origin)) && due.addAll(write.getValue())));
        onArrival.values().removeIf(Map::isEmpty);
        if (!onArrival.isEmpty()) {
            open.onNextChange(check::runSoon);
        }
        due.forEach(Runnable::run);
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
