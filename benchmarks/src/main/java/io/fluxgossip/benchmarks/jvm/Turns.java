package io.fluxgossip.benchmarks.jvm;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The figures of one contender, such as a library, in each turn of a comparison.
 *
 * @param figures one map per turn; empty if the turn has failed
 */
public record Turns(List<Map<Figure, Double>> figures) {

    /** One measurement of one contender. Turns are numbered from 1. */
    public interface Trial<C, E extends Exception> {
        Map<Figure, Double> run(C contender, int turn) throws E;
    }

    /** Measures each contender once per turn, so that a slow phase of the machine affects all of them. */
    public static <C, E extends Exception> Map<C, Turns> measure(List<C> contenders, int turns, Trial<C, E> trial)
            throws E {
        Map<C, Turns> results = new LinkedHashMap<>();
        contenders.forEach(contender -> results.put(contender, new Turns(new ArrayList<>())));
        for (int turn = 1; turn <= turns; turn++) {
            for (Map.Entry<C, Turns> result : results.entrySet()) {
                result.getValue().figures().add(trial.run(result.getKey(), turn));
            }
        }
        return results;
    }

    /** Returns the turns of one contender; none if it was not measured. */
    public static <C> Turns of(Map<C, Turns> results, C contender) {
        return results.getOrDefault(contender, new Turns(List.of()));
    }

    /** Returns the figures that any turn has, in the order of their measurement. */
    public Stream<Figure> measured() {
        return figures.stream().flatMap(turn -> turn.keySet().stream()).distinct();
    }

    /** Returns the values of a figure, from the turns that have it. */
    public Spread spread(Figure figure) {
        return new Spread(IntStream.range(0, figures.size())
                .mapToObj(turn -> get(turn, figure))
                .toList());
    }

    /** Returns the values of a figure, each divided by that of another contender in the same turn. */
    public Spread ratioTo(Turns other, Figure figure) {
        return new Spread(IntStream.range(0, figures.size())
                .mapToObj(turn -> get(turn, figure) / other.get(turn, figure))
                .toList());
    }

    private double get(int turn, Figure figure) {
        return turn < figures.size() ? figures.get(turn).getOrDefault(figure, Double.NaN) : Double.NaN;
    }
}
