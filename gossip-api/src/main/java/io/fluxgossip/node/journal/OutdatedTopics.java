package io.fluxgossip.node.journal;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.Update;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Finds the restored topics from which this node was absent for longer than their {@code tombstoneTtl}. Belongs to the
 * loop. All times are those of the wall clock.
 *
 * <p>An old last record proves the absence only if the journal has {@link IdleRecords}. Otherwise the topic may just
 * have had no writes. It is then a <i>suspect</i>, and counts as outdated when a member reports that this node departed
 * so long ago, or when the members show that it has missed something: a write that is older than {@code tombstoneTtl},
 * or a delete that they have purged.
 */
public final class OutdatedTopics {

    /** Time after the opening of a topic, or after joining if that is later, in which the members compare it. */
    private static final long COMPARISON_MILLIS = 600_000;

    /**
     * A topic whose last record is older than its {@code tombstoneTtl}.
     *
     * @param storedMillis the time of that record
     * @param cutoffMillis the time {@code tombstoneTtl} before the opening
     */
    private record Suspect(long storedMillis, long cutoffMillis, long openedMillis) {
        Duration age() {
            return Duration.ofSeconds((openedMillis - storedMillis) / 1_000);
        }

        boolean isProvenByAbsence(long absentMillis) {
            return absentMillis > openedMillis - cutoffMillis;
        }

        boolean isProvenBy(Update update) {
            Entry entry = update.entry();
            Entry previous = update.previous();
            if (entry == null) {
                return update.dropped();
            }
            boolean isNew = previous == null || !previous.isSameWriteAs(entry);
            return isNew && entry.writtenMillis() > storedMillis && entry.writtenMillis() < cutoffMillis;
        }
    }

    private final Map<String, Suspect> suspects = new HashMap<>();

    /** The outdated topics that have not been reported yet, with the age of their last record. */
    private final Map<String, Duration> outdated = new TreeMap<>();

    /** The time of the first {@link #poll}; 0 before it. */
    private long joinedMillis;

    /** Judges a topic that has been opened with the content of the journal. */
    public void onRestored(TopicConfig config, JournalContent content, long nowMillis) {
        long cutoffMillis = nowMillis - config.tombstoneTtl().toMillis();
        if (content.replica().size() == 0 || content.writtenMillis() >= cutoffMillis) {
            return;
        }
        Suspect suspect = new Suspect(content.writtenMillis(), cutoffMillis, nowMillis);
        long maxPauseMillis = Math.max(
                IdleRecords.intervalMillis(config),
                Objects.requireNonNull(config.fsync()).interval().toMillis());
        if (content.hasIdleRecords() && cutoffMillis - content.writtenMillis() > maxPauseMillis) {
            outdated.put(config.name(), suspect.age());
        } else {
            suspects.put(config.name(), suspect);
        }
    }

    /** Checks whether the updates of a topic prove an absence. */
    public void onUpdates(String topic, List<Update> updates) {
        Suspect suspect = suspects.isEmpty() ? null : suspects.get(topic);
        if (suspect != null && updates.stream().anyMatch(suspect::isProvenBy)) {
            suspects.remove(topic);
            outdated.put(topic, suspect.age());
        }
    }

    /**
     * Removes and returns the topics that were found to be outdated, each with the age of its last record. Called
     * repeatedly once the node has joined.
     *
     * @param absentMillis asks the members for how long this node was absent; called only while there are suspects
     */
    public Map<String, Duration> poll(long nowMillis, LongSupplier absentMillis) {
        if (joinedMillis == 0) {
            joinedMillis = nowMillis;
        }
        if (suspects.isEmpty() && outdated.isEmpty()) {
            return Map.of();
        }
        suspects.forEach((topic, suspect) -> {
            if (suspect.isProvenByAbsence(absentMillis.getAsLong())) {
                outdated.put(topic, suspect.age());
            }
        });
        suspects.keySet().removeAll(outdated.keySet());
        suspects.values()
                .removeIf(suspect -> nowMillis - Math.max(joinedMillis, suspect.openedMillis) > COMPARISON_MILLIS);
        Map<String, Duration> found = new TreeMap<>(outdated);
        outdated.clear();
        return found;
    }
}
