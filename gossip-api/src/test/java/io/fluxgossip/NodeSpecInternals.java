package io.fluxgossip;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.settings.NodeSettings;

/** Gives tests of other packages the methods of {@link NodeSpec} that applications do not get. */
public final class NodeSpecInternals {

    private NodeSpecInternals() {}

    public static NodeSettings settings(NodeSpec spec, NodeId id, int maxMessageBytes) {
        return spec.settings(id, maxMessageBytes);
    }
}
