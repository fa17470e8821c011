package io.fluxgossip.protocol.message;

/** How far a node has the state of a topic, from the best to the worst. */
public enum TopicState {
    READY,
    /** The node has not compared the topic with all holders yet. */
    FETCHING,
    /** The store of the node has lost entries, and no holder has refilled it. */
    DAMAGED;

    public TopicState orWorse(TopicState other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
