package io.fluxgossip.views;

import io.fluxgossip.fixtures.StateStreamVerification;
import java.util.Map;

/** Checks {@code view().top} against the rules of Reactive Streams. */
public class ViewTopTckTest extends StateStreamVerification {

    public ViewTopTckTest() {
        super(topic -> topic.view().top(1, Map.Entry.comparingByValue()));
    }
}
