package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Names;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The handshake message, in which a node introduces itself. Both ends of a new connection send one, and the connection
 * is established only when the hello has been answered. {@link #refuses} decides whether the two nodes are compatible.
 *
 * @param cluster name of the cluster; nodes of different clusters refuse each other
 * @param protocol version of the protocol, 1 or more; nodes whose versions differ by more than 1 refuse each other
 * @param speaker the member state of the sending node, as reported by that node itself
 * @param maxMessageBytes size of the largest message that the sending node accepts; 0 if it states no limit
 * @param search empty, unless the sender is dialling the addresses of members: then hashes of these
 *     addresses and of its members, by which a node of another cluster at such an address knows that it is not meant
 */
public record Hello(String cluster, int protocol, MemberState speaker, int maxMessageBytes, Bytes search) {

    /** The version of the protocol that this library implements. */
    public static final int PROTOCOL = 1;

    /** Maximum number of bytes that a message with a single entry needs in addition to that entry. */
    public static final int ENVELOPE_BYTES = 4_096;

    /** The longest name of a cluster, in bytes of UTF-8. */
    public static final int MAX_CLUSTER_BYTES = 255;

    public Hello {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(speaker, "speaker");
        Objects.requireNonNull(search, "search");
        if (protocol < 1) {
            throw new IllegalArgumentException("the protocol version must be at least 1, was " + protocol);
        }
        if (maxMessageBytes < 0) {
            throw new IllegalArgumentException("maxMessageBytes must be 0 or more, was " + maxMessageBytes);
        }
        int bytes = Names.bytes(cluster);
        if (bytes > MAX_CLUSTER_BYTES) {
            throw new IllegalArgumentException(
                    "the name of the cluster has " + bytes + " bytes of UTF-8, limit " + MAX_CLUSTER_BYTES);
        }
        if (!speaker.by().equals(speaker.member())) {
            throw new IllegalArgumentException(
                    speaker.by() + " says hello in the name of " + speaker.member() + "; a node speaks for itself");
        }
    }

    /** Creates a hello that states no limit for the size of messages. */
    public Hello(String cluster, int protocol, MemberState speaker) {
        this(cluster, protocol, speaker, 0);
    }

    /** Creates the hello of a node that searches for no member. */
    public Hello(String cluster, int protocol, MemberState speaker, int maxMessageBytes) {
        this(cluster, protocol, speaker, maxMessageBytes, Bytes.EMPTY);
    }

    /** Returns this hello as the answer to another one. A search concerns only the nodes that are dialled. */
    public Hello withoutSearch() {
        return new Hello(cluster, protocol, speaker, maxMessageBytes);
    }

    /**
     * Returns the hello of a <i>visitor</i>: a client, such as a diagnostic tool, that connects without becoming a
     * member. A visitor has generation 0.
     *
     * @param name the name under which the visitor connects; it may be that of a member
     */
    public static Hello ofVisitor(String cluster, String name) {
        return new Hello(cluster, PROTOCOL, MemberState.of(new NodeId(name, 0), "", Map.of()));
    }

    /** Whether the sender is a {@linkplain #ofVisitor visitor}, and not a member. */
    public boolean isOfVisitor() {
        return node().generation() == 0;
    }

    /**
     * Returns the size of the largest entry that fits into a message to the sender of this hello, in bytes on the wire;
     * {@link Integer#MAX_VALUE} if it states no limit.
     */
    public int largestEntry() {
        return maxMessageBytes == 0 ? Integer.MAX_VALUE : Math.max(1, maxMessageBytes - ENVELOPE_BYTES);
    }

    /** Returns the node that sends this hello. */
    public NodeId node() {
        return speaker.member();
    }

    /** Returns the message of {@link #refuses}; empty if the other node is accepted. */
    public Optional<String> refusalOf(Hello other) {
        return refuses(other).map(ConnectionRefusedException::getMessage);
    }

    /**
     * Returns the exception with which this node refuses the sender of {@code other}: it belongs to another cluster,
     * has an incompatible version of the protocol, or is this node itself. Returns empty if it is accepted.
     */
    public Optional<ConnectionRefusedException> refuses(Hello other) {
        if (!cluster.equals(other.cluster)) {
            return Optional.of(new ConnectionRefusedException(
                    Reason.CLUSTER,
                    "this is cluster '" + cluster + "', " + other.node().name() + " belongs to cluster '"
                            + other.cluster + "'"));
        }
        if (Math.abs(protocol - other.protocol) > 1) {
            return Optional.of(new ConnectionRefusedException(
                    Reason.PROTOCOL,
                    "this node speaks protocol version " + protocol + ", "
                            + other.node().name() + " speaks version " + other.protocol
                            + "; only neighbouring versions talk to each other"));
        }
        if (!other.isOfVisitor() && !other.speaker.announces(MemberState.REQUIRED)) {
            return Optional.of(
                    new ConnectionRefusedException(
                            Reason.PROTOCOL,
                            other.node().name()
                                    + " runs a version of Flux Gossip that is too old; CHANGELOG.md has the way to upgrade it"));
        }
        if (node().equals(other.node())) {
            return Optional.of(new ConnectionRefusedException(Reason.SELF, "this is " + node() + " itself"));
        }
        return Optional.empty();
    }
}
