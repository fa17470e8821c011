package io.fluxgossip.protocol.context;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An action that the core requests, such as sending a message. The caller of the core performs effects in their order.
 */
public sealed interface Effect {

    void on(Handler handler);

    /** Carries effects out. */
    interface Handler {
        void connect(Connect connect);

        void disconnect(Disconnect disconnect);

        void send(Send send);

        void ask(Ask ask);

        void stream(Stream stream);

        void arm(Arm arm);

        void changed(Changed changed);

        void report(Report report);
    }

    /** An effect that only informs the node of something: a member has changed, a write is confirmed. */
    sealed interface Report extends Effect {

        void passTo(Listener listener);

        @Override
        default void on(Handler handler) {
            handler.report(this);
        }
    }

    /** Receives each kind of {@link Report}. */
    interface Listener {

        void memberChanged(MemberChanged changed);

        void agreed(Agreed agreed);

        void forgotten(Forgotten forgotten);

        void switched(Switched switched);

        void windowChanged(WindowChanged paced);

        void unreached(Unreached unreached);

        void refused(Refused refused);

        void received(Received received);

        void inquired(Inquired inquired);
    }

    /**
     * Open a connection to this member; {@link GossipCore#linkUp} or {@link GossipCore#unreachable} says what came of
     * it. Nothing, if there is one by then.
     *
     * @param address where it said that it can be reached; empty if that is not known
     */
    record Connect(NodeId peer, String address) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.connect(this);
        }
    }

    /** Close the connection when what was given to it is written; it is down for the core already. */
    record Disconnect(NodeId peer) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.disconnect(this);
        }
    }

    /**
     * Send this message; there is no answer. The next one follows when {@link GossipCore#ready} reports that the link
     * takes it.
     */
    record Send(NodeId peer, Message.Notice message) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.send(this);
        }
    }

    /**
     * Ask this; either the answer is {@linkplain GossipCore#receive received} or the peer is {@link
     * GossipCore#unanswered}.
     *
     * @param timeoutMillis how long to wait for the answer
     */
    record Ask(NodeId peer, Message.Exchange message, long timeoutMillis) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.ask(this);
        }
    }

    /**
     * Ask for this and hear the pieces in order, as long as the core {@linkplain GossipCore#wants wants} another one;
     * {@link GossipCore#streamEnded} if that does not come.
     */
    record Stream(NodeId peer, Message.Request message) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.stream(this);
        }
    }

    /** Call {@link GossipCore#fired} after this time. A timer that fires once too often does no harm. */
    record Arm(Timer timer, long delayMillis) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.arm(this);
        }
    }

    /** Keys of a topic changed; the store shows it already. */
    record Changed(String topic, List<Update> updates) implements Effect {
        @Override
        public void on(Handler handler) {
            handler.changed(this);
        }
    }

    /**
     * Something else is known of a member.
     *
     * @param before null of one that was not known
     */
    record MemberChanged(MemberState now, @Nullable MemberState before) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.memberChanged(this);
        }
    }

    /**
     * Something else is known of who holds what this node holds of a topic; only of topics that are
     * {@linkplain GossipCore#watch watched}.
     *
     * @param members how many are there, this node among them
     * @param holding how many of them are known to have held this very state
     * @param sinceMillis when this node came to hold it
     */
    record Agreed(String topic, int members, int holding, long sinceMillis) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.agreed(this);
        }
    }

    /** A member that has failed or left long ago is not remembered any more. */
    record Forgotten(NodeId member) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.forgotten(this);
        }
    }

    /** A topic has another mode now. */
    record Switched(String topic, Mode mode, Mode previous) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.switched(this);
        }
    }

    /** The window of a topic's own writes has this length from here on. */
    record WindowChanged(String topic, long windowMillis) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.windowChanged(this);
        }
    }

    /**
     * Pushes from here do not reach some members, because no path of the topic's topology leads there; only rounds do.
     *
     * @param members how many; 0 when all are reached again
     * @param one of them, empty if there is none
     */
    record Unreached(String topic, int members, String one) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.unreached(this);
        }
    }

    /**
     * The result so far of {@link GossipCore#inquire} with one member.
     *
     * @param ticket the result applies to the calls with this ticket and with lower ones
     */
    record Inquired(NodeId member, String topic, Inquiry inquiry, long ticket, Receipt receipt) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.inquired(this);
        }
    }

    /** A member has answered whether it holds this write, after {@link GossipCore#seek}. */
    record Received(NodeId member, String topic, Version version, Receipt receipt) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.received(this);
        }
    }

    /** Something that a peer sent was not taken. */
    record Refused(NodeId peer, String reason) implements Report {
        @Override
        public void passTo(Listener listener) {
            listener.refused(this);
        }
    }
}
