package io.fluxgossip.simulation;

import io.fluxgossip.protocol.message.Message;

/** The operations of a {@code SimulatedCluster} that only the tests and benchmarks of this project use. */
public interface ClusterHooks {

    /** Receives each message that a node sends on an open connection, including those that are then lost. */
    @FunctionalInterface
    interface MessageListener {

        /** Called with the names of both nodes, on the thread that sends the message. */
        void sent(String from, String to, Message message);
    }

    /** Adds a listener for the messages of all nodes, for example a {@link MessageTally}. */
    void onMessage(MessageListener listener);

    /**
     * Ends the process of a node while its machine stays up: its connections close at once, and its address refuses
     * new ones. After {@code crash}, the peers notice only a second later.
     */
    void endProcess(String name);

    /**
     * Ends a node together with its machine: its connections stay open, and dials get no answer, until the node is
     * restarted.
     */
    void losePower(String name);

    /**
     * Drops all packets of the open connections between two nodes for good and without an error, as a NAT does that has
     * lost its table. New connections work.
     */
    void dropConnections(String one, String other);

    /** Multiplies the latency of all messages to and from a node. */
    void multiplyLatency(String name, int times);

    /** Returns how many timers of all nodes have fired. */
    long firedTimers();
}
