package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.benchmarks.ledger.FeatureCluster.Cost;
import java.util.List;

/**
 * An operation whose costs the {@link FeatureLedger} records at two sizes.
 *
 * @param name the operation, and after a slash what the size counts
 * @param smallSize the smaller size; the larger one is a hundred times that
 */
public record Feature(String name, int smallSize, Scenario scenario) {

    static final int SIZE_FACTOR = 100;

    /** Prepares a cluster for a size, and measures the operation. */
    @FunctionalInterface
    interface Scenario {
        Cost measure(FeatureCluster cluster, int size);
    }

    public static List<Feature> all() {
        return Features.all();
    }

    Cost costAt(int size) {
        try (FeatureCluster cluster = new FeatureCluster()) {
            return scenario.measure(cluster, size);
        }
    }
}
