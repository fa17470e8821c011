package io.fluxgossip.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ForwardingJournal;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A node that is killed after any record restarts with each confirmed step, also while it copies its journal. */
@Tag("slow")
@Tag("virtual-time")
class CrashDuringCopyTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("rows", Codec.utf8(), Codec.utf8()).durable();

    private static final int GROUPS = 12;

    /** A step writes or deletes the keys of one group, and needs two records. */
    private static final int KEYS_PER_GROUP = 10;

    private static final String FILLING = " ".repeat(38_000);

    /** The records at one moment, and the step that each key has before and after the call that is under way. */
    private record Moment(List<Storage.Entry> records, Map<String, Integer> confirmed, Map<String, Integer> next) {}

    private final List<Moment> moments = new ArrayList<>();
    private Map<String, Integer> confirmed = Map.of();
    private Map<String, Integer> next = Map.of();

    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, 1L << 40})
    void restartHasTheConfirmedStepsOrTheNextOneToo(long roomForACopy) {
        writeSteps(roomForACopy);

        assertThat(moments.stream().filter(CrashDuringCopyTest::isDuringCopy)).hasSizeGreaterThan(50);
        for (Moment moment : moments) {
            assertThat(stepsAfterRestart(moment)).isIn(moment.confirmed, moment.next);
        }
    }

    private static boolean isDuringCopy(Moment moment) {
        long oldest = moment.records.getFirst().record().generation();
        return moment.records.stream()
                .map(Storage.Entry::record)
                .anyMatch(stored -> stored.isCopy() && stored.generation() > oldest);
    }

    private void writeSteps(long roomForACopy) {
        MemoryStorage disk = new MemoryStorage(1);
        Storage watched = (name, id) -> disk.open(name, id).map(journal -> new Watched(journal, roomForACopy));
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, node -> node.storage(watched))) {
            disk.latency("n1", Duration.ofMillis(1), cluster.scheduler());
            Topic<String, String> topic = cluster.node("n1").topic(SPEC);
            Random random = new Random(1);
            cluster.await(Flux.range(1, 100)
                    .concatMap(step -> write(topic, step, random.nextInt(GROUPS), random.nextInt(3) == 0))
                    .then());
        }
    }

    private Mono<?> write(Topic<String, String> topic, int step, int group, boolean deletes) {
        List<String> keys = IntStream.range(0, KEYS_PER_GROUP)
                .mapToObj(key -> group + "/" + key)
                .toList();
        Map<String, String> values = new HashMap<>();
        Map<String, Integer> after = new HashMap<>(confirmed);
        keys.forEach(after::remove);
        if (!deletes) {
            keys.forEach(key -> values.put(key, step + FILLING));
            keys.forEach(key -> after.put(key, step));
        }
        next = after;
        return topic.write(values, deletes ? new TreeSet<>(keys) : Set.of()).doOnSuccess(_ -> confirmed = after);
    }

    private static Map<String, Integer> stepsAfterRestart(Moment moment) {
        MemoryStorage disk = new MemoryStorage(1);
        Storage restored = (name, id) -> disk.open(name, id)
                .delayUntil(journal ->
                        Flux.fromIterable(moment.records).concatMap(entry -> journal.append(entry.record(), true)));
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 2)) {
            cluster.crash("n1");
            cluster.advance(Duration.ofSeconds(10));
            Map<String, Integer> steps = new HashMap<>();
            Topic<String, String> topic =
                    cluster.restart("n1", node -> node.storage(restored)).topic(SPEC);
            topic.snapshot()
                    .forEach((key, value) ->
                            steps.put(key, Integer.valueOf(value.substring(0, 4).strip())));
            return steps;
        }
    }

    private final class Watched extends ForwardingJournal {

        private final long roomForACopy;

        Watched(Storage.Journal real, long roomForACopy) {
            super(real);
            this.roomForACopy = roomForACopy;
        }

        @Override
        public Mono<Integer> append(Storage.JournalRecord record, boolean forced) {
            return super.append(record, forced)
                    .delayUntil(_ ->
                            records().collectList().doOnNext(all -> moments.add(new Moment(all, confirmed, next))));
        }

        @Override
        public long roomForACopy() {
            return roomForACopy;
        }
    }
}
