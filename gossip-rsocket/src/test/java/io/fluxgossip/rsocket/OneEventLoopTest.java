package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.netty.channel.socket.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.netty.resources.LoopResources;

/** Nodes share the event loops evenly, and can wait for the next turn of theirs. */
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

    @Test
    void taskForTheNextTurnFollowsThoseOfTheCurrentOne() {
        OneEventLoop user = new OneEventLoop();
        List<String> order = new CopyOnWriteArrayList<>();
        try {
            user.onServer(true).execute(() -> {
                user.runInNextTurn(() -> order.add("next turn"));
                user.onServer(true).execute(() -> order.add("this turn"));
            });

            Await.until("both tasks", () -> order.size() == 2);
            assertThat(order).containsExactly("this turn", "next turn");
        } finally {
            user.release();
        }
    }
}
