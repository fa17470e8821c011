package io.fluxgossip.simulator;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Message;

/** Receives the events of a simulation. An exception from an observer ends the simulation. */
public interface Observer {

    /** An observer that ignores all events. */
    Observer NONE = new Observer() {};

    /** A node wrote; the effects are not carried out yet. */
    default void wrote(NodeView node, String topic, Entry entry) {}

    /** A message was handed to the network, which may lose it. */
    default void sent(NodeView from, NodeId to, Message message) {}

    /** A notice has arrived, and is about to be passed to the core. */
    default void arrived(NodeView at, NodeId from, Message.Notice notice) {}

    /** An answer has arrived, and is about to be passed to the core. */
    default void answered(NodeView at, NodeId from, Message.Answer answer) {}

    /** A piece of a stream has arrived, and is about to be passed to the core. */
    default void streamed(NodeView at, NodeId from, Message.Piece piece) {}

    default void changed(NodeView node, Effect.Changed changed) {}

    default void switched(NodeView node, Effect.Switched switched) {}

    default void memberChanged(NodeView node, Effect.MemberChanged changed) {}

    default void agreed(NodeView node, Effect.Agreed agreed) {}

    default void windowChanged(NodeView node, Effect.WindowChanged changed) {}

    default void unreached(NodeView node, Effect.Unreached unreached) {}

    default void received(NodeView node, NodeId member, Version version, Receipt receipt) {}

    default void refused(NodeView node, Effect.Refused refused) {}

    /** The core has handled an input, and its effects have been carried out. */
    default void stepped(NodeView node) {}
}
