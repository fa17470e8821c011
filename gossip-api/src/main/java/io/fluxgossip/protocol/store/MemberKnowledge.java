package io.fluxgossip.protocol.store;

import io.fluxgossip.model.NodeId;

/**
 * The facts about the members of the cluster that a {@link Replica} needs. They decide when an origin can leave the
 * digest. The open topic implements this
 * interface, so that the store does not depend on failure detection.
 */
public interface MemberKnowledge {

    /** The default of a replica: all origins are present. */
    MemberKnowledge ALL_PRESENT = origin -> true;

    /** Returns whether the node of this origin is a member that is considered up, and so may still write. */
    boolean isPresent(NodeId origin);
}
