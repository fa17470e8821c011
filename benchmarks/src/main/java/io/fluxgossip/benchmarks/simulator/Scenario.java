package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.model.Dissemination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One row of the tables.
 *
 * @param strategy as {@link Dissemination#parse} reads it
 * @param loss chance that a message is lost
 * @param course the length of each phase
 */
public record Scenario(String strategy, int nodes, double loss, Course course) {

    /** Strategies that are too costly or too slow for large clusters. */
    private static final List<String> FOR_SMALL_CLUSTERS = List.of("flood(full)", "flood(ring)");

    private static final List<String> FOR_ALL =
            List.of("flood(grid)", "flood(tree4)", "flood(random5)", "direct", "rumor", "tree", "auto");

    private static final List<String> IN_MANUAL = List.of("flood(tree4)", "flood(random5)", "direct", "tree");

    private static final int MAX_SMALL_CLUSTER = 100;

    private static final List<Double> LOSSES = List.of(0.0, 0.1);

    /** Strategies that build a tree, which takes several updates to form. */
    private static final List<String> WITH_TREE = List.of("tree", "auto");

    /**
     * The length of each phase of a measurement.
     *
     * @param settling the time before anything is counted
     * @param idle the time for which idle traffic is counted
     * @param warmUp the number of unmeasured updates for a strategy with a tree; other strategies have one
     * @param updates the number of measured updates
     */
    public record Course(Duration settling, Duration idle, int warmUp, int updates) {

        private static Course seconds(int settling, int idle, int warmUp, int updates) {
            return new Course(Duration.ofSeconds(settling), Duration.ofSeconds(idle), warmUp, updates);
        }
    }

    Dissemination dissemination() {
        return Dissemination.parse(strategy);
    }

    int warmUp() {
        return WITH_TREE.contains(strategy) ? course.warmUp() : 1;
    }

    /** Returns the scenarios of the manual, which leaves out the strategies that are only of use in experiments. */
    public static List<Scenario> all() {
        List<Scenario> all = new ArrayList<>();
        all.addAll(of(10, Course.seconds(30, 200, 50, 100)));
        all.addAll(of(100, Course.seconds(30, 40, 30, 20)));
        all.addAll(of(1_000, Course.seconds(12, 6, 10, 3)));
        return all.stream()
                .filter(scenario -> IN_MANUAL.contains(scenario.strategy))
                .toList();
    }

    /** Returns short scenarios with ten nodes. */
    public static List<Scenario> few() {
        return of(10, Course.seconds(5, 10, 2, 5));
    }

    private static List<Scenario> of(int nodes, Course course) {
        List<String> strategies = new ArrayList<>(nodes <= MAX_SMALL_CLUSTER ? FOR_SMALL_CLUSTERS : List.of());
        strategies.addAll(FOR_ALL);
        return LOSSES.stream()
                .flatMap(loss -> strategies.stream().map(strategy -> new Scenario(strategy, nodes, loss, course)))
                .toList();
    }
}
