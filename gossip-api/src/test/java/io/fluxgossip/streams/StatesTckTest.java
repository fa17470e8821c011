package io.fluxgossip.streams;

import io.fluxgossip.fixtures.StateStreamVerification;

/** Checks {@code states()} against the rules of Reactive Streams. */
public class StatesTckTest extends StateStreamVerification {

    public StatesTckTest() {
        super(topic -> topic.states());
    }
}
