package io.fluxgossip.examples.page;

import java.util.Map;
import java.util.function.IntConsumer;

/** Runs an experiment for the page. */
@FunctionalInterface
public interface Simulator {

    /**
     * Runs the experiment, and returns its result as JSON. Blocks.
     *
     * @param options the options of the command {@code simulate}, without their dashes
     * @param progress receives the number of finished runs; if it throws, no further run begins, and this method throws
     * @throws IllegalArgumentException if an option is unknown or invalid
     */
    String run(Map<String, String> options, IntConsumer progress);
}
