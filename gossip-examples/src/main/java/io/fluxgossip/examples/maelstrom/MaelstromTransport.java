package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.model.Address;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.Transport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A transport over Maelstrom's network: frames of this project, as base64, in messages between nodes.
 *
 * <p>Lost messages are not noticed here, as on a socket that stays open. The protocol repairs what they contained.
 */
final class MaelstromTransport implements Transport {

    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    /** A placeholder: Maelstrom has no ports, but the address of a seed needs one that is not 0. */
    private static final int PORT = 1;

    private final String self;
    private final Scheduler timers;
    private final Consumer<Envelope> post;

    private volatile @Nullable Switchboard switchboard;

    /** The transport of the node with this name. */
    MaelstromTransport(String self, Scheduler timers, Consumer<Envelope> post) {
        this.self = self;
        this.timers = timers;
        this.post = post;
    }

    /** Returns the address of a node, whose host is its name in Maelstrom. */
    static Address addressOf(String node) {
        return new Address(node, PORT);
    }

    @Override
    public int maxMessageBytes() {
        return MAX_MESSAGE_BYTES;
    }

    @Override
    public Mono<Listener> listen(Host host) {
        return Mono.fromSupplier(() -> {
            FrameText frames = new FrameText(host.traffic(), new Origins(), MAX_MESSAGE_BYTES);
            Outbox outbox = new Outbox(self, frames, host.traffic(), post);
            Switchboard opened = new Switchboard(addressOf(self), host, frames, outbox, timers);
            switchboard = opened;
            return opened;
        });
    }

    /** Handles a letter from another node. Drops it if the transport is not listening yet. */
    void receive(Letter letter) {
        Switchboard open = switchboard;
        if (open != null) {
            open.receive(letter);
        }
    }
}
