package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;

/** Names a history: the writes of one origin to one topic. */
public record HistoryId(String topic, NodeId origin) {}
