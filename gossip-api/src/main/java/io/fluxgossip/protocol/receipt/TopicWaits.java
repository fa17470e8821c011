package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The state of confirmations that belongs to one open topic, and the tasks that wait for its writes. */
final class TopicWaits {

    final OpenTopic open;
    final Set<CatchUp> catchUps = new LinkedHashSet<>();
    final CollectorChoice collectors;

    private final Confirmations parts;
    private final Agenda.Task check;
    private final Map<Inquiry, Collector> ownCollectors = new EnumMap<>(Inquiry.class);
    private final Set<Runnable> onNextChange = new LinkedHashSet<>();

    /** The tasks that wait for a write, by its origin and timestamp. */
    private final Map<NodeId, NavigableMap<Long, Set<Runnable>>> onArrival = new TreeMap<>();

    TopicWaits(Confirmations parts, OpenTopic open) {
        this.parts = parts;
        this.open = open;
        this.check = parts.agenda.task(this::onChanged);
        this.collectors = new CollectorChoice(parts, open);
    }

    Collector collectorFor(Message.ReceiptRequest request) {
        return ownCollectors.computeIfAbsent(
                StateProof.directionOfCollection(request), direction -> new Collector(parts, this, direction));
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
                .removeIf(write ->
                        Arrival.isReached(open, new Version(write.getKey(), origin)) && due.addAll(write.getValue())));
        onArrival.values().removeIf(Map::isEmpty);
        if (!onArrival.isEmpty()) {
            open.onNextChange(check::runSoon);
        }
        due.forEach(Runnable::run);
    }

    void close() {
        check.cancel();
        ownCollectors.values().forEach(Collector::close);
    }
}
