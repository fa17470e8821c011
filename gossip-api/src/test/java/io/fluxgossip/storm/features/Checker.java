package io.fluxgossip.storm.features;

import io.fluxgossip.NodeSpec;

/** Uses one feature as an application would, and reports to {@link World#check} what contradicts the manual. */
interface Checker {

    /** Adds the settings that a member needs for this feature, before it starts. */
    default NodeSpec configure(NodeSpec spec, String name) {
        return spec;
    }

    /** Opens topics and subscribes, when a node has started or is told to open the topics that it lacks. */
    default void open(Instance instance) {}

    /** Performs a step if it belongs to this feature. The node is up, not paused and not leaving. */
    default void perform(Step step, Instance instance) {}

    /** Called before a member begins to leave. Time may pass. */
    default void beforeLeave(Instance leaver) {}

    /** Called when the leave that began at that time has ended, with or without success. */
    default void left(Instance leaver, long since) {}

    /** Checks a member when another one, which began to leave at that time, has reported a complete handover. */
    default void handedOver(Instance leaver, Instance member, long since) {}

    /** Checks what must always hold. Called after each step, and at least once a second. */
    default void observe() {}

    /** Makes the calls that have to succeed once the faults are over and the members have found each other. */
    default void probe() {}

    /** Checks what must hold when the cluster has had time to settle after the probes. */
    default void settled() {}

    /** Returns whether no member is given less room than the others for a topic that only this checker opens. */
    default boolean hasEveryMemberRoom() {
        return true;
    }
}
