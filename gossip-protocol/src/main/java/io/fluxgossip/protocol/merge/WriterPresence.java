package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.NodeId;

/**
 * The view of the membership that a merging topic needs to clean up the entries of departed writers. The node
 * implements it, so that this package does not depend on the node's list of members.
 */
public interface WriterPresence {

    /** The status of one run of a node, as this node sees it. */
    enum Status {
        /** The run is a member that is alive or suspected. */
        PRESENT,
        /** The run is considered failed, but may only be disconnected, and return. */
        FAILED,
        /** This node has never known the run, or has forgotten it a long time after its failure. */
        UNKNOWN,
        /** The run has ended for certain: it has left the cluster, or a later run of the same name has joined. */
        GONE
    }

    Status statusOf(NodeId node);

    /** Whether another member has this name. It deletes its owned cells when they are replaced. */
    default boolean knowsNameOf(NodeId member) {
        return false;
    }

    /** Returns the number of members that are considered failed, and may return. */
    int failedMemberCount();

    /** Whether this node may combine the entries of others: it has the right to write, and is no observer. */
    boolean mayWrite();

    /**
     * Returns the number of members that are up and were started before this node. Members use it to take turns: the
     * oldest one is the first to do cleanup work that is needed only once in the cluster.
     */
    int olderMemberCount();
}
