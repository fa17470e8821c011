package io.fluxgossip.testing;

import io.fluxgossip.testing.SharedNetwork.Route;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages that one end of a virtual connection has written, and that have not yet crossed the lines of both nodes.
 * They cross in packets. A connection has one packet waiting at a time, so busy connections get equal shares of a line.
 *
 * <p>Like a socket, the buffer accepts a message of any size, and then has no room until most of it has crossed. It is
 * guarded by the {@link SharedNetwork}.
 */
final class SendBuffer {

    /** The payload of a TCP segment on Ethernet. */
    private static final int PACKET_BYTES = 1_448;

    /** Unsent bytes at which writers have to wait: the limits that the RSocket transport sets for Linux and Netty. */
    private static final int FULL_BYTES = (16 + 64) << 10;

    /** Unsent bytes at which a full buffer has room again. */
    private static final int RESUME_BYTES = (16 + 32) << 10;

    /** @param end the number of bytes that were written up to the end of the message */
    private record Written(long end, Runnable onCrossed) {}

    private final SharedNetwork network;
    private final VirtualTime time;
    private final Line ofSender;
    private final Line ofReceiver;
    private final Supplier<Route> route;
    private final Runnable onPart;
    private final Queue<Written> messages = new ArrayDeque<>();
    private final Queue<Runnable> waitingWriters = new ArrayDeque<>();

    private long writtenBytes;
    private long crossedBytes;
    private long completeBytes;
    private boolean isFull;
    private boolean isPacketUnderWay;

    /**
     * @param route the state of the connection: a silent one keeps its messages, and a broken one loses them
     * @param onPart runs when a packet has crossed that ends within a message
     */
    SendBuffer(
            SharedNetwork network,
            VirtualTime time,
            Line ofSender,
            Line ofReceiver,
            Supplier<Route> route,
            Runnable onPart) {
        this.onPart = onPart;
        this.network = network;
        this.time = time;
        this.ofSender = ofSender;
        this.ofReceiver = ofReceiver;
        this.route = route;
    }

    /** Returns whether messages have to pass this buffer: a line has a limit, or earlier messages still wait. */
    boolean isInUse() {
        synchronized (network) {
            return ofSender.isLimited() || ofReceiver.isLimited() || !messages.isEmpty();
        }
    }

    void write(int bytes, Runnable onCrossed) {
        synchronized (network) {
            writtenBytes += bytes;
            messages.add(new Written(writtenBytes, onCrossed));
            isFull |= writtenBytes - crossedBytes >= FULL_BYTES;
            sendNextPacket();
        }
    }

    /** Runs a writer as soon as the buffer has room, after the writers that wait already. */
    void whenWritable(Runnable writer) {
        synchronized (network) {
            if (isFull || !waitingWriters.isEmpty()) {
                waitingWriters.add(writer);
                return;
            }
        }
        writer.run();
    }

    /** Starts the next packet, unless one is under way or the connection is silent. The caller holds the lock. */
    void sendNextPacket() {
        if (isPacketUnderWay || messages.isEmpty() || route.get() == Route.SILENT) {
            return;
        }
        isPacketUnderWay = true;
        long now = time.micros();
        long unsent = writtenBytes - crossedBytes;
        if (route.get() == Route.BROKEN) {
            time.at(now, () -> onCrossed(unsent));
        } else {
            int bytes = (int) Math.min(PACKET_BYTES, unsent);
            time.at(Math.max(ofSender.reserve(bytes, now), ofReceiver.reserve(bytes, now)), () -> onCrossed(bytes));
        }
    }

    private void onCrossed(long bytes) {
        synchronized (network) {
            isPacketUnderWay = false;
            crossedBytes += bytes;
            while (!messages.isEmpty() && messages.element().end() <= crossedBytes) {
                completeBytes = messages.element().end();
                messages.remove().onCrossed().run();
            }
            if (crossedBytes > completeBytes) {
                onPart.run();
            }
            isFull &= writtenBytes - crossedBytes > RESUME_BYTES;
            sendNextPacket();
        }
        for (Runnable writer = pollWriter(); writer != null; writer = pollWriter()) {
            writer.run();
        }
    }

    private @Nullable Runnable pollWriter() {
        synchronized (network) {
            return isFull ? null : waitingWriters.poll();
        }
    }
}
