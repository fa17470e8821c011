package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import java.util.List;

/**
 * What a node reports of a topic to an inquiry.
 *
 * @param writer the origin of the node's writes, which changes when it opens the topic again
 * @param checksum the sum of the held versions
 * @param dueOwners the present owners whose {@linkplain DroppedValues dropped values} may be missing, which the
 *     checksum does not show
 */
public record ConfirmableState(NodeId writer, long checksum, List<NodeId> dueOwners) {}
