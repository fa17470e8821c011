package io.fluxgossip.views;

import io.fluxgossip.fixtures.StateStreamVerification;
import java.util.List;
import java.util.Map;

/** Checks a view of an index, with an overlay and a ranking behind it, against the rules of Reactive Streams. */
public class ViewIndexTckTest extends StateStreamVerification {

    public ViewIndexTckTest() {
        super(topic -> topic.view()
                .indexBy((key, value) -> key)
                .get("k")
                .overlay(topic.view().indexByAll((key, value) -> List.of(key)).get("k"))
                .topBy((key, value) -> key, 1, Map.Entry.comparingByValue())
                .states());
    }
}
