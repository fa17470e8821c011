package io.fluxgossip.node;

import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.NodeId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The access of the library's other modules and of a simulated cluster to the insides of a node. Not for applications.
 */
public interface SharedTopics {

    List<TopicSpec<?, ?>> openSpecs();

    /** Opens a topic unless it is open. If the next caller opens it with another spec, it is closed and replaced. */
    void openReplaceably(TopicSpec<?, ?> spec);

    /** Returns the owners whose values this node hides, because it does not consider them up. */
    Set<NodeId> hiddenOwners();

    /**
     * Checks the consistency of all replicas, and that no assertion has failed within the loop.
     *
     * @throws AssertionError if one of them has a fault
     */
    void checkConsistency();

    boolean isObserver();

    /**
     * Sets whether the application is still opening the topics with which it starts. A strict node may hold back each
     * topic that is opened meanwhile, even if {@code ready()} has completed for earlier ones.
     */
    void setStarting(boolean isStarting);

    /** Sets a reason of health that leaves the state as it is; null removes that of the subject. */
    void setRemark(String subject, @Nullable String reason);
}
