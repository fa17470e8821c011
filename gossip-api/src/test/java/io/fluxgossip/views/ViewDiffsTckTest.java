package io.fluxgossip.views;

import static java.time.Duration.ofMillis;

import io.fluxgossip.fixtures.StateStreamVerification;

/** Checks {@code view().diffs} against the rules of Reactive Streams. */
public class ViewDiffsTckTest extends StateStreamVerification {

    public ViewDiffsTckTest() {
        super(topic -> topic.view().diffs(ofMillis(1)));
    }
}
