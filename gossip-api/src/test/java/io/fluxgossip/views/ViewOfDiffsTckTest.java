package io.fluxgossip.views;

import io.fluxgossip.fixtures.StateStreamVerification;
import java.time.Duration;

/** Checks {@code node.view(diffs)} against the rules of Reactive Streams. */
public class ViewOfDiffsTckTest extends StateStreamVerification {
    public ViewOfDiffsTckTest() {
        super((node, topic) -> node.view(topic.view().diffs(Duration.ZERO)).states());
    }
}
