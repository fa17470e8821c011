package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Measures libraries in turn, with one process per node. Clusters are warmed up once and stay alive, idle while another
 * library has its turn. Only the first updates and the join start new processes for each turn.
 *
 * @param shortening divides the number of updates in each step; 1 for a measurement
 */
public record ProcessRuns(List<Library> libraries, int turns, int shortening, Consumer<String> progress) {

    /** Largest number of turns with new processes. Such a turn takes 10 to 20 s per library. */
    private static final int MAX_STARTS = 3;

    /** Number of rounds after which a library is measured although its JIT compilers still work. */
    private static final int MAX_WARM_UP_ROUNDS = 6;

    /** The figures of all libraries in one size of cluster. */
    public record Result(int nodes, List<Library> libraries, Map<Kind, Map<Library, Turns>> kinds) {

        public Turns of(Kind kind, Library library) {
            return Turns.of(kinds.getOrDefault(kind, Map.of()), library);
        }
    }

    public List<Result> measure(Set<Kind> measured, List<Integer> sizes) throws IOException {
        List<Result> results = new ArrayList<>();
        for (int nodes : sizes) {
            Map<Kind, Map<Library, Turns>> kinds = new EnumMap<>(Kind.class);
            for (Kind kind : measured) {
                kinds.put(kind, measure(kind, kind.nodes(nodes)));
            }
            results.add(new Result(nodes, libraries, kinds));
        }
        return results;
    }

    private Map<Library, Turns> measure(Kind kind, int nodes) throws IOException {
        String part = "processes: " + kind.label + ", " + nodes + " nodes, ";
        List<Library> offering = libraries.stream().filter(kind::isOfferedBy).toList();
        Map<Library, ProcessTrial> running = new HashMap<>();
        try {
            for (Library library : kind.startsAfresh() ? List.<Library>of() : offering) {
                progress.accept(part + library + ": starting");
                start(library, kind, nodes, running);
            }
            if (kind.needsRestingCompilers()) {
                warmUp(offering, running, part);
            }
            int count = kind.startsAfresh() ? Math.min(turns, MAX_STARTS) : turns;
            return Turns.measure(offering, count, (library, turn) -> {
                if (kind.startsAfresh()) {
                    start(library, kind, nodes, running);
                }
                Map<Figure, Double> figures = turn(library, kind, running);
                progress.accept(part + library + ", turn " + turn + " of " + count + ": " + figures);
                return figures;
            });
        } finally {
            running.values().forEach(ProcessTrial::close);
        }
    }

    /** The libraries take turns, so that one pauses while the next one works. */
    private void warmUp(List<Library> offering, Map<Library, ProcessTrial> running, String part) {
        List<Library> compiling = new ArrayList<>(offering);
        for (int round = 1; round <= MAX_WARM_UP_ROUNDS; round++) {
            for (Library library : List.copyOf(compiling)) {
                progress.accept(part + library + ": round " + round + " of the warm-up");
                if (!running.containsKey(library) || warmUp(library, running)) {
                    compiling.remove(library);
                }
            }
        }
        compiling.forEach(library -> progress.accept(part + library + ": the JIT compilers have not come to rest"));
    }

    /** Returns whether the warm-up of a library is over: its compilers rest, or it has failed. */
    private boolean warmUp(Library library, Map<Library, ProcessTrial> running) {
        ProcessTrial trial = Objects.requireNonNull(running.get(library));
        try {
            return trial.warmUp();
        } catch (UncheckedIOException failure) {
            progress.accept(library + " failed: " + failure.getMessage());
            running.remove(library, trial);
            trial.close();
            return true;
        }
    }

    private void start(Library library, Kind kind, int nodes, Map<Library, ProcessTrial> running) throws IOException {
        ProcessTrial trial = new ProcessTrial(kind, nodes, shortening);
        running.put(library, trial);
        try {
            trial.start(library);
        } catch (UncheckedIOException failure) {
            progress.accept(library + " failed: " + failure.getMessage());
            running.remove(library, trial);
            trial.close();
        }
    }

    /** Returns no figures for a cluster that has failed, now or earlier. */
    private Map<Figure, Double> turn(Library library, Kind kind, Map<Library, ProcessTrial> running) {
        ProcessTrial trial = running.get(library);
        if (trial == null) {
            return Map.of();
        }
        Map<Figure, Double> figures = Map.of();
        try {
            figures = trial.measure();
        } catch (UncheckedIOException failure) {
            progress.accept(library + " failed: " + failure.getMessage());
        }
        if (figures.isEmpty() || kind.startsAfresh()) {
            running.remove(library, trial);
            trial.close();
        }
        return figures;
    }
}
