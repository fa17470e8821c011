package io.fluxgossip.storm.features;

import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Shortens a failing plan as long as it has the same kind of violation: fewer features, members and steps. */
final class Reduction {

    /** Number of runs after which the reduction stops. */
    private static final int MAX_RUNS = Integer.getInteger("storm.reductions", 400);

    private final FeatureStorm.Violation violation;
    private Plan plan;
    private int runs;

    private Reduction(Plan plan, FeatureStorm.Violation violation) {
        this.plan = plan;
        this.violation = violation;
    }

    static Plan reduce(Plan failing, FeatureStorm.Violation violation) {
        Reduction reduction = new Reduction(failing, violation);
        Plan before;
        do {
            before = reduction.plan;
            reduction.dropFeatures();
            reduction.dropMembers();
            reduction.dropSteps();
            reduction.joinWaits();
        } while (!reduction.plan.equals(before));
        return reduction.plan;
    }

    /** Returns the reduced plan with its violation, followed by its trace. */
    static String report(Plan failing, FeatureStorm.Violation violation) {
        Plan reduced = reduce(failing, violation);
        List<String> trace = new ArrayList<>();
        String message =
                repeat(reduced, violation, trace::add).orElse(violation).message();
        return violation.kind() + " " + message + "\n  " + reduced + "\n" + String.join("\n", trace);
    }

    private static Optional<FeatureStorm.Violation> repeat(
            Plan plan, FeatureStorm.Violation violation, Consumer<String> trace) {
        return FeatureStorm.run(plan, violation.phase(), trace).stream()
                .filter(found -> found.kind().equals(violation.kind()))
                .findFirst();
    }

    private void dropFeatures() {
        for (Feature feature : plan.features()) {
            Set<Feature> fewer = new TreeSet<>(plan.features());
            fewer.remove(feature);
            List<Step> steps = plan.steps().stream()
                    .filter(step -> !step.action().needs.contains(feature))
                    .toList();
            adopt(new Plan(plan.seed(), plan.members(), fewer, steps));
        }
    }

    /** Removes one member at a time, and gives its number to the last one. */
    private void dropMembers() {
        for (int node = plan.members(); node >= 1 && plan.members() > 1; node--) {
            int dropped = node;
            int last = plan.members();
            List<Step> steps = plan.steps().stream()
                    .filter(step ->
                            step.node() != dropped || step.action() == Action.PARTITION || step.action() == Action.HEAL)
                    .map(step ->
                            step.node() == last ? new Step(step.action(), dropped, step.target(), step.amount()) : step)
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

    private void joinWaits() {
        List<Step> joined = new ArrayList<>();
        for (Step step : plan.steps()) {
            int last = joined.size() - 1;
            if (last >= 0 && step.action() == Action.WAIT && joined.get(last).action() == Action.WAIT) {
                joined.set(last, Step.waiting(joined.get(last).amount() + step.amount()));
            } else {
                joined.add(step);
            }
        }
        adopt(plan.withSteps(joined));
    }

    private void adopt(Plan candidate) {
        if (!candidate.equals(plan)
                && runs++ < MAX_RUNS
                && repeat(candidate, violation, line -> {}).isPresent()) {
            plan = candidate;
        }
    }
}
