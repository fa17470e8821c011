package io.fluxgossip.rsocket;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeId;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.netty.Connection;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Logs a warning if the messages of a peer arrive, while it does not receive those of this node. A wrong MTU has this
 * effect: small packets pass, and large ones are lost. Works only with Netty's epoll transport on Linux, where the
 * kernel provides the TCP state of a connection.
 */
final class PacketLossDetector {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Number of retransmissions of one packet, which take about six seconds, after which it is considered lost. */
    private static final int RETRANSMIT_THRESHOLD = 5;

    /** Longest time since data has arrived. It is shorter than the retransmissions, so a partition exceeds it. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    private PacketLossDetector() {}

    /**
     * Checks the connection every 10 seconds until it closes, and warns at most once.
     *
     * @param peer describes the connection in the warning
     */
    static void watch(Connection socket, NodeId self, Object peer) {
        if (socket.channel() instanceof EpollSocketChannel channel) {
            Flux.interval(INTERVAL, Schedulers.fromExecutor(channel.eventLoop()))
                    .filter(tick -> losesOutgoingPackets(channel))
                    .next()
                    .takeUntilOther(socket.onDispose())
                    .subscribe(
                            tick -> LOG.warn(
                                    "{}: messages from {} arrive, but it does not receive those of this node."
                                            + " Large packets may be lost on the way: compare the MTU of the networks",
                                    self,
                                    peer),
                            failure -> LOG.debug("lost packets of {} are no longer detected: {}", peer, failure));
        }
    }

    /** Returns whether the kernel keeps retransmitting a packet, although data has arrived after it was first sent. */
    static boolean isLossInOneDirection(int retransmissions, long millisSinceData) {
        return retransmissions >= RETRANSMIT_THRESHOLD && millisSinceData < MAX_SILENCE.toMillis();
    }

    private static boolean losesOutgoingPackets(EpollSocketChannel channel) {
        try {
            EpollTcpInfo info = channel.tcpInfo();
            return isLossInOneDirection(info.retransmits(), info.lastDataRecv());
        } catch (IllegalStateException | ChannelException closed) {
            return false;
        }
    }
}
