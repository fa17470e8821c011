package io.fluxgossip.model;

/** The nodes on which a topic switches its mode. */
public enum Scope {

    /**
     * This node alone, until it restarts or a later switch of the cluster reaches it. That changes how the node sends,
     * and does not slow what other nodes push to it.
     */
    LOCAL,

    /**
     * All nodes, including those that join later. The switch is replicated but not stored, so a restart of all nodes
     * forgets it, also for a durable topic.
     */
    CLUSTER
}
