package io.fluxgossip.model;

import java.util.function.Predicate;

/**
 * Decides which nodes may join, and what each of them may do with the topics of this node. A node is identified by its
 * name. Only a TLS certificate proves that name; a cluster key proves no more than that the node belongs to the
 * cluster.
 *
 * <p>Entries are checked against the rights of the node that sends them, not of their writer, since nodes forward
 * entries. The writes of a read-only node stay on that node, unless a member with other rules accepts and forwards
 * them. So all nodes should have the same rights. A node that may not read a topic gets the answer that the topic is
 * not open.
 *
 * <p>The methods are called on the node's own thread for each message of another node. They must not block, and must
 * return the same result for a node for as long as it is up. If they throw or return null, that node may do nothing.
 */
@FunctionalInterface
public interface Rights {

    /** Every node may do everything; the default. */
    Rights ALL = (node, topic) -> Access.WRITE;

    /** The topic that stands for switching the modes of topics for the whole cluster. */
    String MODES = "$modes";

    /** The access of a node to a topic. */
    enum Access {
        /** The node cannot read the topic. */
        NONE,
        /** The node can read the topic. */
        READ,
        /** The node can read and write the topic. */
        WRITE
    }

    /** Returns the access of a node to a topic, both given by name. */
    Access of(String node, String topic);

    /** Whether a node may connect to this one and be accepted as a member; all may by default. */
    default boolean mayJoin(String node) {
        return true;
    }

    /** Returns rights with which the matching nodes may only read, and not switch modes. All other nodes may write. */
    static Rights readOnly(Predicate<String> nodes) {
        return (node, topic) -> nodes.test(node) ? Access.READ : Access.WRITE;
    }

    /** Returns rights that use {@code ofTopic} for one topic, and these rights for all other topics and for joining. */
    default Rights with(String topic, Rights ofTopic) {
        Rights others = this;
        return new Rights() {
            @Override
            public Access of(String node, String some) {
                return (some.equals(topic) ? ofTopic : others).of(node, some);
            }

            @Override
            public boolean mayJoin(String node) {
                return others.mayJoin(node);
            }
        };
    }

    /** Returns these rights with the restriction that only nodes whose names match may connect. */
    default Rights among(Predicate<String> members) {
        Rights same = this;
        return new Rights() {
            @Override
            public Access of(String node, String topic) {
                return same.of(node, topic);
            }

            @Override
            public boolean mayJoin(String node) {
                return members.test(node) && same.mayJoin(node);
            }
        };
    }
}
