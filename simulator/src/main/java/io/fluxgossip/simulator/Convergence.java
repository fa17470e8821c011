package io.fluxgossip.simulator;

import io.fluxgossip.simulator.LogisticModel.Point;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The result of the runs of an {@link Experiment}. Times are in milliseconds. */
public final class Convergence {

    /** The figure for a delivery that did not happen. It ranks after all others, and a mean over it is the same. */
    public static final double NOT_REACHED = Double.POSITIVE_INFINITY;

    private static final double MICROS = 1_000;
    private static final int MIN_POINTS = 20;
    private static final int MAX_POINTS = 200;

    private final double intervalMillis;
    private final int updates;
    private final int others;
    private final List<TrialFigures> runs;

    /**
     * Creates the result of these runs.
     *
     * @param updates the number of updates written in each run
     * @param others the number of nodes, other than the writer, that an update must reach
     */
    Convergence(Duration interval, int updates, int others, List<TrialFigures> runs) {
        this.intervalMillis = interval.toMillis();
        this.updates = updates;
        this.others = others;
        this.runs = runs;
    }

    /**
     * The distribution of a figure over all runs.
     *
     * @param p50 the median. Like the other percentiles, it is the nearest measured value at or above its rank.
     */
    public record Spread(double mean, double p50, double p90, double p99, double max) {

        static Spread of(double[] values) {
            double[] sorted = values.clone();
            Arrays.sort(sorted);
            return new Spread(
                    DoubleStream.of(values).average().orElseThrow(),
                    percentile(sorted, 50),
                    percentile(sorted, 90),
                    percentile(sorted, 99),
                    percentile(sorted, 100));
        }

        private static double percentile(double[] sorted, int percent) {
            int index = (int) Math.ceil(sorted.length * percent / 100.0) - 1;
            return sorted[Math.max(0, index)];
        }
    }

    public int runs() {
        return runs.size();
    }

    /** Returns the number of simulator events in all runs together. */
    public long events() {
        return runs.stream().mapToLong(TrialFigures::events).sum();
    }

    /** Returns the share of runs in which every responsive node received all updates. */
    public double complete() {
        return runs.stream().filter(TrialFigures::isComplete).count() / (double) runs.size();
    }

    /** Returns the longest delivery time of each run: {@link #NOT_REACHED} if the run has missed a node. */
    public Spread time() {
        return spread(Convergence::untilComplete);
    }

    /** Returns {@link #time} in rounds. */
    public Spread rounds() {
        return spread(run -> untilComplete(run) / intervalMillis);
    }

    /** Returns the mean delivery time of each run, among the nodes that received the update. */
    public Spread meanReception() {
        return ofReceptions(runsWithReceptions()
                .mapToDouble(
                        run -> Arrays.stream(run.receptionMicros()).average().orElseThrow() / MICROS));
    }

    /** Returns the delivery times of all updates in all runs, to the nodes that received them. */
    public Spread receptions() {
        return ofReceptions(runs.stream()
                .flatMapToLong(run -> Arrays.stream(run.receptionMicros()))
                .mapToDouble(micros -> micros / MICROS));
    }

    private Stream<TrialFigures> runsWithReceptions() {
        return runs.stream().filter(run -> run.receptionMicros().length > 0);
    }

    /** Without any reception, the figure is 0 if no node needed one, and otherwise {@link #NOT_REACHED}. */
    private Spread ofReceptions(DoubleStream figures) {
        double[] values = figures.toArray();
        return values.length > 0 ? Spread.of(values) : time();
    }

    /** Returns the mean number of messages of all kinds per update. */
    public double messagesPerUpdate() {
        double all =
                messages().values().stream().mapToDouble(Double::doubleValue).sum();
        return all / updates;
    }

    /** Returns the mean share of nodes that never received an update. */
    public double residue() {
        return mean(run -> 1 - (run.informed() + run.receptionMicros().length) / (double) run.expected());
    }

    /** Returns the mean number of messages per run, by kind. Kinds that were never sent are omitted. */
    public Map<MessageKind, Double> messages() {
        return byKind(TrialFigures::messages);
    }

    /** Returns the mean number of bytes per run, by kind of message. */
    public Map<MessageKind, Double> bytes() {
        return byKind(TrialFigures::bytes);
    }

    /** Returns the mean number of entry copies sent per run. */
    public double payloads() {
        return mean(TrialFigures::payloads);
    }

    /** Returns the mean number of received entry copies per run that were already known. */
    public double duplicates() {
        return mean(TrialFigures::duplicates);
    }

    /** Returns the relative message redundancy (Plumtree): the copies received per update and receiver, minus one. */
    public double redundancy() {
        return others == 0 ? 0 : mean(run -> run.entriesReceived() / (double) updates / others - 1);
    }

    /** Returns the highest hop count of each run, among the nodes that received the update. */
    public Spread hops() {
        return ofReceptions(runsWithReceptions().mapToDouble(TrialFigures::hops));
    }

    /** Returns the mean hop count of the copies that were new to their receiver. */
    public double meanHops() {
        return ofReceptions(runsWithReceptions().mapToDouble(TrialFigures::meanHops))
                .mean();
    }

    /**
     * Percentiles over all runs of the share of nodes that held the update at one time.
     *
     * @param p5 the share that 5% of the runs did not exceed
     */
    public record Band(double millis, double p5, double p50, double p95) {}

    /**
     * Returns the mean share of nodes that hold the update after each round. The steps are finer if the runs take few
     * rounds, and coarser if they take many.
     */
    public List<Point> curve() {
        return moments()
                .mapToObj(millis -> new Point(millis, mean(run -> coverage(run, millis))))
                .toList();
    }

    /** Returns the variation between runs, at the times of {@link #curve}. */
    public List<Band> bands() {
        return moments().mapToObj(this::band).toList();
    }

    private Band band(double millis) {
        double[] shares =
                runs.stream().mapToDouble(run -> coverage(run, millis)).sorted().toArray();
        return new Band(
                millis, Spread.percentile(shares, 5), Spread.percentile(shares, 50), Spread.percentile(shares, 95));
    }

    private DoubleStream moments() {
        double last = spread(Convergence::last).max();
        double step = intervalMillis;
        while (last / step < MIN_POINTS && step > 1) {
            step = Math.max(1, step / 2);
        }
        while (last / step > MAX_POINTS) {
            step *= 2;
        }
        double apart = step;
        int count = 1 + (int) Math.ceil(last / step);
        return IntStream.range(0, count).mapToDouble(index -> index * apart);
    }

    private static double coverage(TrialFigures run, double millis) {
        long upTo = Math.round(millis * MICROS);
        int index = Arrays.binarySearch(run.receptionMicros(), upTo);
        while (index >= 0 && index < run.receptionMicros().length && run.receptionMicros()[index] <= upTo) {
            index++;
        }
        int received = index < 0 ? -index - 1 : index;
        return (run.informed() + received) / (double) run.expected();
    }

    private static double untilComplete(TrialFigures run) {
        return run.isComplete() ? last(run) : NOT_REACHED;
    }

    private static double last(TrialFigures run) {
        int count = run.receptionMicros().length;
        return count == 0 ? 0 : run.receptionMicros()[count - 1] / MICROS;
    }

    @SuppressWarnings("EnumOrdinal") // ordinals index the arrays of a run
    private Map<MessageKind, Double> byKind(Function<TrialFigures, long[]> counts) {
        Map<MessageKind, Double> means = new EnumMap<>(MessageKind.class);
        for (MessageKind kind : MessageKind.values()) {
            double mean = mean(run -> counts.apply(run)[kind.ordinal()]);
            if (mean > 0) {
                means.put(kind, mean);
            }
        }
        return means;
    }

    private Spread spread(ToDoubleFunction<TrialFigures> figure) {
        return Spread.of(runs.stream().mapToDouble(figure).toArray());
    }

    private double mean(ToDoubleFunction<TrialFigures> figure) {
        return runs.stream().mapToDouble(figure).average().orElse(0);
    }
}
