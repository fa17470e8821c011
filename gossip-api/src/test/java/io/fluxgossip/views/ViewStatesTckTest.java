package io.fluxgossip.views;

import io.fluxgossip.fixtures.StateStreamVerification;

/** Checks {@code view().states()} against the rules of Reactive Streams. */
public class ViewStatesTckTest extends StateStreamVerification {

    public ViewStatesTckTest() {
        super(topic -> topic.view().states());
    }
}
