package io.fluxgossip.examples.page;

import java.util.Map;

/** Performs the actions that users of the page start. */
public interface Actor extends AutoCloseable {

    /**
     * Performs an action, and returns a description of the result. May block.
     *
     * @param action the name of the action under the key {@code do}, and its parameters
     * @throws IllegalArgumentException if a parameter is missing or invalid, or the nodes refuse the action
     */
    String act(Map<String, String> action);

    /** Returns what the subscriptions of the guide have emitted. It is sent with this frame, as JSON. */
    Object results(Frame frame);

    /** Ends the work that actions have begun. */
    @Override
    void close();
}
