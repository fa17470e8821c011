package io.fluxgossip.views;

import io.fluxgossip.fixtures.StateStreamVerification;

/** Checks {@code view().value} against the rules of Reactive Streams. */
public class ViewValueTckTest extends StateStreamVerification {

    public ViewValueTckTest() {
        super(topic -> topic.view().value("k"));
    }
}
