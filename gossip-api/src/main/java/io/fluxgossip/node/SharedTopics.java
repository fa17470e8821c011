package io.fluxgossip.node;

import io.fluxgossip.TopicSpec;
import java.util.List;

/** The access of a simulated cluster to the topics of a node. Not for applications. */
public interface SharedTopics {

    List<TopicSpec<?, ?>> openSpecs();

    /** Opens a topic unless it is open. If the next caller opens it with another spec, it is closed and replaced. */
    void openReplaceably(TopicSpec<?, ?> spec);

    /**
     * Checks the consistency of all replicas, and that no assertion has failed within the loop.
     *
     * @throws AssertionError if one of them has a fault
     */
    void checkConsistency();
}
