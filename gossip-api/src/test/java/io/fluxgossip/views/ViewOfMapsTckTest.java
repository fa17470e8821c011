package io.fluxgossip.views;

import io.fluxgossip.fixtures.StateStreamVerification;
import java.time.Duration;
import java.util.HashMap;

/** Checks {@code node.viewOfMaps(maps)} against the rules of Reactive Streams. */
public class ViewOfMapsTckTest extends StateStreamVerification {
    public ViewOfMapsTckTest() {
        super((node, topic) -> node.viewOfMaps(topic.view().states().map(rows -> new HashMap<>(rows)))
                .diffs(Duration.ZERO));
    }
}
