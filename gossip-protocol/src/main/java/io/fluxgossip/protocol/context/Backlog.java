package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeId;

/** Entries of a topic that have been waiting for the connection between two nodes for a long time. */
public record Backlog(String topic, NodeId sender, NodeId receiver) {}
