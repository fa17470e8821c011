package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.socket.SocketChannel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.netty.resources.LoopResources;

/** Nodes share the event loops evenly. */
class OneEventLoopTest {

    @Test
    void eachLoopIsUsedAlsoIfNettyAsksTheGroupForItsTransport() {
        // More than there are loops, since the nodes of other tests may still use some of them.
        List<OneEventLoop> users = Stream.generate(OneEventLoop::new)
                .peek(user -> user.onChannelClass(SocketChannel.class, user.onServer(true)))
                .limit(4L * LoopResources.DEFAULT_IO_WORKER_COUNT)
                .toList();
        try {
            assertThat(users.stream().map(user -> user.onServer(true)).distinct())
                    .hasSize(LoopResources.DEFAULT_IO_WORKER_COUNT);
        } finally {
            users.forEach(OneEventLoop::release);
        }
    }
}
