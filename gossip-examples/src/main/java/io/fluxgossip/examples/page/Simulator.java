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
     * @param progress receives the number of finished runs
     * @throws java.util.concurrent.CancellationException if the thread is interrupted
     * @throws IllegalArgumentException if an option is unknown or invalid
     */
    String run(Map<String, String> options, IntConsumer progress);
}
