package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.NodeSpec;
import io.fluxgossip.NodeSpecInternals;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.SilentConnection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.Engine;
import io.fluxgossip.node.connection.Session;
import io.fluxgossip.node.journal.OpenedJournal;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Checks that two nodes that dial each other several times end with one connection, in whichever order each side sees
 * connections open and close.
 */
class ConnectionsTest {

    private static final int SEEDS = SampleSize.of(500, 2_000);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Side lower = new Side("a");
    private final Side higher = new Side("b");

    static IntStream seeds() {
        return IntStream.range(0, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void concurrentDialsLeaveOneConnectionUsedByBothEnds(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<ConnectionPair> wires = IntStream.range(0, 1 + random.nextInt(4))
                .mapToObj(i ->
                        random.nextBoolean() ? new ConnectionPair(lower, higher) : new ConnectionPair(higher, lower))
                .toList();
        List<Runnable> toCome = new ArrayList<>();
        wires.forEach(wire -> wire.ends().forEach(end -> toCome.add(() -> end.establish(toCome))));
        while (!toCome.isEmpty()) {
            toCome.remove(random.nextInt(toCome.size())).run();
        }
        List<ConnectionPair> open =
                wires.stream().filter(ConnectionPair::isOpen).toList();
        assertThat(open).hasSize(1);
        assertThat(lower.current()).isSameAs(open.get(0).end(lower));
        assertThat(higher.current()).isSameAs(open.get(0).end(higher));
    }

    /**
     * After a network cut that one side has not noticed, the new connection must not be closed in favor of the old one.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oldConnectionIsReplacedByNewOneFromEitherSide(boolean dialledByLower) {
        ConnectionPair old = new ConnectionPair(lower, higher);
        ConnectionPair newer = dialledByLower ? new ConnectionPair(lower, higher) : new ConnectionPair(higher, lower);
        List<Runnable> toCome = new ArrayList<>();
        old.ends().forEach(end -> end.establish(toCome));
        time.advanceTimeBy(Duration.ofSeconds(10));
        newer.ends().forEach(end -> end.establish(toCome));
        while (!toCome.isEmpty()) {
            toCome.remove(0).run();
        }
        assertThat(old.isOpen()).isFalse();
        assertThat(newer.isOpen()).isTrue();
    }

    /** A node that never dials on its own. */
    private final class Side {
        private final NodeId id;
        private final Engine engine;

        Side(String name) {
            id = new NodeId(name, 1);
            engine = new Engine(
                    NodeSpecInternals.settings(
                            NodeSpec.of("test", name).timers(time).delivery(Schedulers.immediate()),
                            id,
                            new NoNetwork().maxMessageBytes()),
                    OpenedJournal.NONE);
        }

        Transport.Connection current() {
            List<Session> sessions = Objects.requireNonNull(
                    engine.connections().currentSessions().block());
            assertThat(sessions).hasSize(1);
            return sessions.get(0).connection();
        }
    }

    /** The two ends of a connection between the nodes. */
    private static final class ConnectionPair {
        private final End dialling;
        private final End listening;

        ConnectionPair(Side from, Side to) {
            dialling = new End(from, to.id, true);
            listening = new End(to, from.id, false);
            dialling.other = listening;
            listening.other = dialling;
        }

        List<End> ends() {
            return List.of(dialling, listening);
        }

        End end(Side side) {
            return dialling.here == side ? dialling : listening;
        }

        boolean isOpen() {
            return !dialling.isClosed() && !listening.isClosed();
        }
    }

    /** One end of a connection. Closing it queues a task that closes the other end. */
    private static final class End extends SilentConnection {
        private final Side here;

        private final boolean outbound;
        private final Sinks.Empty<Void> closed = Sinks.empty();
        private boolean isClosed;
        private End other;
        private List<Runnable> pending = new ArrayList<>();

        End(Side here, NodeId there, boolean outbound) {
            super(new Hello("test", Hello.PROTOCOL, MemberState.of(there, "", Map.of())));
            this.here = here;

            this.outbound = outbound;
            this.other = this;
        }

        /** Reports this connection to its node. A resulting close of the other end is added to {@code later}. */
        void establish(List<Runnable> later) {
            pending = later;
            here.engine.connections().connected(this);
        }

        boolean isClosed() {
            return isClosed;
        }

        private void closeLocally() {
            isClosed = true;
            closed.tryEmitEmpty();
        }

        @Override
        public boolean isOutbound() {
            return outbound;
        }

        @Override
        public void close(String reason) {
            if (!isClosed) {
                closeLocally();
                pending.add(other::closeLocally);
            }
        }

        @Override
        public void finish(String reason) {
            close(reason);
        }

        @Override
        public Mono<Void> onClose() {
            return closed.asMono();
        }
    }
}
