package io.fluxgossip;

import io.fluxgossip.internal.NodeSettings;
import io.fluxgossip.model.NodeId;

/** Gives tests of other packages the methods of {@link NodeSpec} that applications do not get. */
public final class NodeSpecInternals {

    private NodeSpecInternals() {}

    public static NodeSettings settings(NodeSpec spec, NodeId id, int maxMessageBytes) {
        return spec.settings(id, maxMessageBytes);
    }
}
