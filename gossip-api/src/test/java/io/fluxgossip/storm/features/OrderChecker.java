package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.READER_OF_STEPS_WAS_AWAY;
import static io.fluxgossip.storm.Exemption.TWO_MIRRORS_HAVE_RUN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Fsync;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks that a state "has all of a step or none of it", and the earlier writes of its writer. In one topic, each run
 * of a node writes rows of its own, singly and in steps. The other one is a mirror of a table, and moves between nodes
 * with its singleton. Each is ordered for a third of the seeds, so that its single writes count as steps.
 */
final class OrderChecker implements Checker {

    static final String SINGLETON = "board";

    /** The amount of a step that calls {@code putAll} with all rows of its writer. */
    static final int PUT_ALL_ROWS = 21;

    private static final String ROWS = "steps";
    private static final int KEYS = 12;

    /** Size of a stored value if the steps of a plan are to need several records of a journal. */
    private static final int PADDED_BYTES = 50_000;

    private static final Codec<String> PADDED = new Codec<>() {
        @Override
        public Bytes encode(String value) {
            return Bytes.wrap(Arrays.copyOf(value.getBytes(UTF_8), PADDED_BYTES));
        }

        @Override
        public String decode(Bytes bytes) {
            return new String(bytes.toArray(), 0, 16, UTF_8).trim();
        }
    };

    private final World world;
    private final Map<Instance, Writer> writers = new LinkedHashMap<>();

    /** For each revision of the table, the number of the start of the mirror that has read it. */
    private final List<Integer> readBy = new ArrayList<>();

    /** The instances that run the mirror. */
    private final Set<Instance> mirroring = new HashSet<>();

    /** The revisions that were written while two instances ran the mirror, or that were current when they began to. */
    private final Set<Integer> contested = new HashSet<>();

    private int mirrorStarts;

    /** The topics of one instance, and the states that its own rows have had. */
    private static final class Writer {
        final String prefix;
        final Topic<String, String> rows;
        final Topic<String, String> board;
        final List<Map<String, String>> states = new ArrayList<>(List.of(Map.of()));

        /** The indexes of the states that a step has led to. */
        final NavigableSet<Integer> stepEnds = new TreeSet<>(Set.of(0));

        /** Calls that wait have no certain order, so a writer makes one at a time. */
        boolean isWaiting;

        Writer(String prefix, Topic<String, String> rows, Topic<String, String> board) {
            this.prefix = prefix;
            this.rows = rows;
            this.board = board;
        }

        Map<String, String> ownRowsIn(Map<String, String> state) {
            Map<String, String> own = new TreeMap<>(state);
            own.keySet().removeIf(key -> !key.startsWith(prefix));
            return own;
        }

        /** Whether rows are those after some step, with any of the single writes that precede the next step. */
        boolean allows(Map<String, String> own) {
            return stepEnds.stream()
                    .map(end -> states.subList(end, Objects.requireNonNullElse(stepEnds.higher(end), states.size())))
                    .anyMatch(sinceStep -> IntStream.range(0, KEYS)
                            .mapToObj(row -> prefix + row)
                            .allMatch(key -> sinceStep.stream()
                                    .anyMatch(state -> Objects.equals(state.get(key), own.get(key)))));
        }
    }

    OrderChecker(World world) {
        this.world = world;
    }

    @Override
    public void open(Instance instance) {
        if (instance.isObserver() || !world.shouldOpen(instance, ROWS)) {
            return;
        }
        Writer writer = new Writer(
                instance + "." + writers.size() + "/",
                open(instance, ROWS, this::checkRows),
                open(instance, SINGLETON, this::checkBoard));
        writers.put(instance, writer);
        instance.node
                .singleton(SINGLETON)
                .run(stop -> mirror(instance, writer.board, stop))
                .subscribe(null, closed -> {});
    }

    /** @param check receives a description of the reader, and each state that the reader sees */
    private Topic<String, String> open(Instance instance, String name, BiConsumer<String, Map<String, String>> check) {
        boolean isPadded = name.equals(ROWS) && hasLargeSteps(world.plan);
        TopicSpec<String, String> plain = TopicSpec.of(name, Codec.utf8(), isPadded ? PADDED : Codec.utf8());
        TopicSpec<String, String> spec = world.configure(isOrdered(name) ? plain.ordered() : plain, instance);
        Topic<String, String> topic =
                instance.node.topic(world.plan.has(Feature.DURABLE) ? spec.durable(Fsync.every(ofMillis(500))) : spec);
        instance.topics.put(name, topic);
        Map<String, String> viewed = new TreeMap<>();
        Map<String, Flux<Map<String, String>>> streams = new TreeMap<>();
        streams.put("states", topic.states().map(Snapshot::entries));
        streams.put("converged", topic.converged(Ack.holders().orAlone()).map(Snapshot::entries));
        streams.put("view", topic.view().diffs(ofMillis(20)).map(diff -> {
            diff.applyTo(viewed);
            return viewed;
        }));
        // Agreement is exchanged while converged has a subscriber, and the idle cluster must not show that traffic.
        streams.forEach((stream, states) -> states.takeUntilOther(world.settled())
                .subscribe(state -> check.accept(stream + " on " + instance, state), closed -> {}));
        check.accept("the first snapshot on " + instance, topic.snapshot());
        return topic;
    }

    private boolean isOrdered(String topic) {
        return world.plan.choose("ordered " + topic, 3) == 0;
    }

    static boolean hasLargeSteps(Plan plan) {
        return plan.has(Feature.DURABLE) && !plan.has(Feature.THIN_LINES) && plan.choose("large steps", 2) == 0;
    }

    @Override
    public void perform(Step step, Instance instance) {
        Writer writer = writers.get(instance);
        if (step.action() != Step.Action.WRITE_STEP || writer == null || writer.isWaiting) {
            return;
        }
        int variant = step.amount() % 4;
        String value = "s" + writer.states.size();
        Map<String, String> put = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        for (int row = 0; row < (variant == 0 ? 1 : 2 + step.amount() % (KEYS - 1)); row++) {
            String key = writer.prefix + (step.target() + row) % KEYS;
            if (variant > 1 && row % 3 == 1) {
                removed.add(key);
            } else {
                put.put(key, value);
            }
        }
        Map<String, String> next = new TreeMap<>(writer.states.getLast());
        next.putAll(put);
        next.keySet().removeAll(removed);
        if (variant > 0 || isOrdered(ROWS)) {
            writer.stepEnds.add(writer.states.size());
        }
        writer.states.add(next);
        writer.isWaiting = true;
        Mono<?> call = switch (variant) {
            case 0 -> writer.rows.put(writer.prefix + step.target() % KEYS, value);
            case 1 -> writer.rows.putAll(put);
            default -> writer.rows.write(put, removed);
        };
        call.doFinally(_ -> writer.isWaiting = false).subscribe(null, error -> {
            if (Write.isRefusal(error, instance)) {
                writer.states.removeLast();
                writer.stepEnds.remove(writer.states.size());
            }
        });
    }

    private void checkRows(String reader, Map<String, String> state) {
        for (Writer writer : writers.values()) {
            Map<String, String> own = writer.ownRowsIn(state);
            if (!own.isEmpty()) {
                world.check(
                        writer.allows(own) || wasAwayTooLong(),
                        Check.ORDER_STATE_THAT_THE_WRITER_NEVER_HAD,
                        () -> reader + " has " + own + ", which does not follow from " + writer.states
                                + " with steps at " + writer.stepEnds);
            }
        }
    }

    private boolean wasAwayTooLong() {
        return READER_OF_STEPS_WAS_AWAY.appliesIf(world.hadAbsence(world.plan.retention(), 0));
    }

    /** Mirrors a table that has a new revision at each start, and at each poll until the faults are over. */
    private Mono<Void> mirror(Instance instance, Topic<String, String> board, Mono<Void> stop) {
        int start = ++mirrorStarts;
        world.log("  the board is mirrored by " + instance);
        mirroring.add(instance);
        markIfContested();
        Flux<Map<String, String>> polls = Flux.interval(ofSeconds(0), ofSeconds(1), world.cluster.scheduler())
                .onBackpressureDrop()
                .filter(poll -> poll == 0 || !world.areFaultsOver())
                .map(_ -> {
                    readBy.add(start);
                    markIfContested();
                    return table(readBy.size() - 1);
                });
        return board.mirrorMaps(polls.takeUntilOther(stop)).doFinally(_ -> mirroring.remove(instance));
    }

    private void markIfContested() {
        if (mirroring.stream().filter(Instance::isUp).count() > 1) {
            contested.add(readBy.size() - 1);
        }
    }

    /** Returns a revision of the table. Each value is its number, and it lacks other keys than the one before. */
    private static Map<String, String> table(int revision) {
        Map<String, String> table = new TreeMap<>();
        IntStream.range(2, KEYS).forEach(row -> table.put("row" + (revision + row) % KEYS, "" + revision));
        return table;
    }

    /**
     * A state has all rows of one revision. It may also have rows of earlier mirrors, whose removal has not arrived,
     * but never two revisions of one mirror.
     */
    private void checkBoard(String reader, Map<String, String> state) {
        Set<Integer> revisions = state.values().stream().map(Integer::valueOf).collect(Collectors.toSet());
        if (revisions.isEmpty()) {
            return;
        }
        boolean isWhole = revisions.stream()
                        .anyMatch(revision ->
                                state.entrySet().containsAll(table(revision).entrySet()))
                && revisions.stream().map(readBy::get).distinct().count() == revisions.size();
        world.check(
                isWhole
                        || TWO_MIRRORS_HAVE_RUN.appliesIf(revisions.stream().anyMatch(contested::contains))
                        || wasAwayTooLong(),
                Check.ORDER_TORN_MIRROR,
                () -> reader + " has " + new TreeMap<>(state));
    }

    /** No step may wait for ever: all holders end with the last one of each running writer, and of the mirror. */
    @Override
    public void settled() {
        List<Writer> running = writers.entrySet().stream()
                .filter(writer -> writer.getKey().isUp())
                .map(Map.Entry::getValue)
                .toList();
        for (Writer reader : running) {
            Map<String, String> rows = reader.rows.snapshot();
            world.check(
                    running.stream().allMatch(writer -> writer.ownRowsIn(rows).equals(writer.states.getLast()))
                            && rows.equals(running.getFirst().rows.snapshot())
                            && reader.board
                                    .snapshot()
                                    .equals(running.getFirst().board.snapshot()),
                    Check.ORDER_STEP_DOES_NOT_ARRIVE,
                    () -> reader.prefix + " has " + rows + " and " + reader.board.snapshot());
            checkBoard(reader.prefix, reader.board.snapshot());
        }
    }
}
