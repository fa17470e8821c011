package io.fluxgossip.confirmations;

import io.fluxgossip.fixtures.StateStreamVerification;

/** Checks {@code converged()} against the rules of Reactive Streams. */
public class ConvergedTckTest extends StateStreamVerification {

    public ConvergedTckTest() {
        super(topic -> topic.converged());
    }
}
