package io.fluxgossip.storm.features;

import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Shortens a failing plan as long as it has the same kind of violation: fewer features, members and steps. */
final class Reduction {

    /** Number of runs after which the reduction stops. */
    private static final int MAX_RUNS = 400;

    private final String kind;
    private Plan plan;
    private int runs;

    private Reduction(Plan plan, String kind) {
        this.plan = plan;
        this.kind = kind;
    }

    static Plan reduce(Plan failing, String kind) {
        Reduction reduction = new Reduction(failing, kind);
        Plan before;
        do {
            before = reduction.plan;
            reduction.dropFeatures();
            reduction.dropMembers();
            reduction.dropSteps();
        } while (!reduction.plan.equals(before));
        return reduction.plan;
    }

    /** Returns the reduced plan with its violation, followed by its trace. */
    static String report(Plan failing, String kind) {
        Plan reduced = reduce(failing, kind);
        List<String> trace = new ArrayList<>();
        String violation = Storm.run(reduced, trace::add).get(kind);
        return kind + " " + violation + "\n  " + reduced + "\n" + String.join("\n", trace);
    }

    private void dropFeatures() {
        for (Feature feature : plan.features()) {
            Set<Feature> fewer = new TreeSet<>(plan.features());
            fewer.remove(feature);
            List<Step> steps = plan.steps().stream().filter(step -> !step.action().needs.contains(feature)).toList();
            adopt(new Plan(plan.seed(), plan.members(), fewer, steps));
        }
    }

    /** Removes one member at a time, and gives its number to the last one. */
    private void dropMembers() {
        for (int node = plan.members(); node >= 1 && plan.members() > 1; node--) {
            int dropped = node;
            int last = plan.members();
            List<Step> steps = plan.steps().stream()
                    .filter(step -> step.node() != dropped || step.action().compareTo(Action.PARTITION) == 0 || step.action() == Action.HEAL)
                    .map(step -> step.node() == last ? new Step(step.action(), dropped, step.target(), step.amount()) : step)
                    .toList();
            adopt(new Plan(plan.seed(), last - 1, plan.features(), steps));
        }
    }

    private void dropSteps() {
        for (int size = (plan.steps().size() + 1) / 2; size > 0; size /= 2) {
            for (int end = plan.steps().size(); end > 0; end -= size) {
                List<Step> fewer = new ArrayList<>(plan.steps());
                fewer.subList(Math.max(0, end - size), end).clear();
                adopt(plan.withSteps(fewer));
            }
        }
    }

    private void adopt(Plan candidate) {
        if (runs++ < MAX_RUNS && Storm.run(candidate, line -> {}).containsKey(kind)) {
            plan = candidate;
        }
    }
}
