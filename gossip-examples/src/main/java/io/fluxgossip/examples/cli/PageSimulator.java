package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Simulator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * Runs the command {@code simulate} for the page: the same inputs give the same output. It accepts only the fields of
 * the page's form, and bounds them, since the experiment shares its heap with the nodes of the demo.
 */
final class PageSimulator implements Simulator {

    private static final Set<String> FIELDS = Set.of(
            "nodes",
            "runs",
            "mode",
            "dissemination",
            "fanout",
            "interval",
            "latency",
            "loss",
            "seed",
            "partners",
            "loss-of",
            "failed-exchanges",
            "answers");

    private static final int MAX_NODES = 10_000;
    private static final int MAX_RUNS = 1_000;

    /** Limit of the number of nodes times the number of peers that each contacts at once. */
    private static final int MAX_CONNECTIONS = 100_000;

    /** Estimate of the heap that a run needs for each of these connections. */
    private static final long BYTES_PER_CONNECTION = 14_000;

    @Override
    public String run(Map<String, String> fields, IntConsumer progress) {
        for (String name : fields.keySet()) {
            if (!FIELDS.contains(name)) {
                throw new IllegalArgumentException("the page has no field '" + name + "'");
            }
        }
        ExperimentOptions experiment = SimulateCommand.of(fields).options();
        checkAtMost(MAX_NODES, "nodes", experiment.nodes());
        checkAtMost(MAX_RUNS, "runs", experiment.runs());
        long connections = (long) experiment.nodes() * experiment.peers();
        checkAtMost(MAX_CONNECTIONS, "nodes times their peers (fanout, partners, or all in a flood)", connections);
        Map<String, String> options = new TreeMap<>(fields);
        options.put("workers", Long.toString(workers(connections)));
        return SimulateCommand.of(options).json(progress);
    }

    private static void checkAtMost(int limit, String what, long value) {
        if (value > limit) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "%s must be at most %,d on this page, was %,d; the command simulate runs larger experiments",
                    what,
                    limit,
                    value));
        }
    }

    /** Returns the number of runs at a time that leaves one processor and half of the heap to the nodes. */
    private static long workers(long connections) {
        Runtime jvm = Runtime.getRuntime();
        long fitting = jvm.maxMemory() / 2 / (Math.max(1, connections) * BYTES_PER_CONNECTION);
        return Math.max(1, Math.min(fitting, jvm.availableProcessors() - 1));
    }
}
