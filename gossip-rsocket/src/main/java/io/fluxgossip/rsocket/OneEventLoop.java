package io.fluxgossip.rsocket;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpResources;

/**
 * The event loop on which all sockets of one node run: one of those that Reactor Netty shares, each in turn. A push to
 * many peers then wakes one thread, and frames of different peers do not compete for the core.
 */
final class OneEventLoop implements LoopResources {

    private final LoopResources shared = TcpResources.get();
    private final EventLoopGroup group = shared.onServer(DEFAULT_NATIVE);
    private final EventLoopGroup loop = group.next();

    @Override
    public EventLoopGroup onServer(boolean useNative) {
        return loop;
    }

    /** Reactor Netty recognizes the native transport by the class of the group, which a single loop does not have. */
    @Override
    public <C extends Channel> C onChannel(Class<C> type, EventLoopGroup ours) {
        return shared.onChannel(type, group);
    }

    @Override
    public <C extends Channel> Class<? extends C> onChannelClass(Class<C> type, EventLoopGroup ours) {
        return shared.onChannelClass(type, group);
    }
}
