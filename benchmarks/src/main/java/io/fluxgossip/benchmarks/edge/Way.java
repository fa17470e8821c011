package io.fluxgossip.benchmarks.edge;

import java.util.concurrent.TimeoutException;

/** A way to send updates over a connection on loopback. Used by one thread. */
interface Way {

    /**
     * Sends a burst, and waits until all of it has arrived.
     *
     * @return the {@link System#nanoTime()} of the last arrival, which excludes the final check for missing updates
     * @throws TimeoutException if the burst has not arrived after 20 seconds
     */
    long carry(Load load) throws TimeoutException;

    void close();
}
