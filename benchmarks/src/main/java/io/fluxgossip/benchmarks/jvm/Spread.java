package io.fluxgossip.benchmarks.jvm;

import java.util.List;

/** The same figure, measured several times. */
public record Spread(List<Double> values) {

    /** In ascending order, without those that are none. */
    public Spread(List<Double> values) {
        this.values = values.stream().filter(Double::isFinite).sorted().toList();
    }

    /** NaN if there are none. */
    public double median() {
        return percentile(50);
    }

    /** The value below which so many of a hundred are; NaN if there are none. */
    public double percentile(int percent) {
        return at(values.size() * percent / 100);
    }

    /** NaN if there are none. */
    public double least() {
        return at(0);
    }

    /** NaN if there are none. */
    public double most() {
        return at(values.size() - 1);
    }

    /** Returns whether there is a median, and its error, taken as half of the range, does not exceed it. */
    public boolean isReliable() {
        return (most() - least()) / 2 <= median();
    }

    private double at(int place) {
        return values.isEmpty() ? Double.NaN : values.get(place);
    }
}
