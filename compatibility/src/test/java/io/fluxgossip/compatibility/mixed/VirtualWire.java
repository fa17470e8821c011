package io.fluxgossip.compatibility.mixed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** A network in virtual time, with delays, loss, partitions and crashes. Frames of one connection keep their order. */
final class VirtualWire implements Wire {

    private static final int MAX_DELAY_MICROS = 50_000;

    /** Seconds until a connection that can no longer deliver frames is closed. */
    private static final long BREAK_SECONDS = 1;

    private final Scheduler time;
    private final SplittableRandom random;
    private final Map<String, UnaryOperator<Pipe>> acceptors = new HashMap<>();
    private final Set<Direction> directions = new LinkedHashSet<>();

    /** The nodes on one side of a partition. All other nodes are on the other side. */
    private final Set<String> cutOff = new HashSet<>();

    /** Two nodes that cannot connect to each other; empty if there are none. */
    private Set<String> blocked = Set.of();

    private double loss;
    private long bytes;

    /** The exceptions that nodes threw while receiving a frame. */
    private final List<Throwable> failures = new ArrayList<>();

    VirtualWire(Scheduler time, SplittableRandom random) {
        this.time = time;
        this.random = random;
    }

    void lose(double probability) {
        loss = probability;
    }

    void block(String one, String other) {
        blocked = Set.of(one, other);
        breakSoon();
    }

    void unblock(String name) {
        blocked = blocked.contains(name) ? Set.of() : blocked;
    }

    /** The size of all frames that have been sent. */
    long bytes() {
        return bytes;
    }

    int connections() {
        return (int) directions.stream()
                        .filter(direction -> directions.contains(direction.opposite))
                        .count()
                / 2;
    }

    void cutOff(Set<String> names) {
        cutOff.clear();
        cutOff.addAll(names);
        breakSoon();
    }

    /** Drops all further frames from and to this node, and closes its connections after a delay. */
    void kill(String name) {
        acceptors.remove(name);
        directions.stream().filter(direction -> direction.isOf(name)).forEach(direction -> direction.isDead = true);
        breakSoon();
    }

    /** Closes all connections, as a restart of a proxy does. */
    void closeConnections() {
        List<Direction> all = List.copyOf(directions);
        directions.clear();
        all.forEach(Direction::end);
    }

    List<Throwable> failures() {
        return failures;
    }

    private void breakSoon() {
        time.schedule(
                () -> {
                    List<Direction> broken = directions.stream()
                            .filter(direction -> !direction.reaches())
                            .toList();
                    broken.forEach(directions::remove);
                    broken.forEach(Direction::end);
                },
                BREAK_SECONDS,
                TimeUnit.SECONDS);
    }

    @Override
    public void listen(String name, UnaryOperator<Pipe> acceptor) {
        acceptors.put(name, acceptor);
    }

    @Override
    public void stopListening(String name) {
        acceptors.remove(name);
    }

    @Override
    public Pipe dial(String from, String to, Pipe receiver) {
        Direction back = new Direction(to, from);
        back.receiver = receiver;
        Direction there = new Direction(from, to);
        there.later(() -> {
            UnaryOperator<Pipe> acceptor = acceptors.get(to);
            if (acceptor == null || !there.reaches()) {
                back.later(receiver::close);
            } else {
                directions.add(there);
                directions.add(back);
                there.opposite = back;
                back.opposite = there;
                there.receiver = acceptor.apply(back);
            }
        });
        return there;
    }

    /** One direction of a connection. */
    private final class Direction implements Pipe {

        private final String from;
        private final String to;
        private @Nullable Pipe receiver;
        private @Nullable Direction opposite;
        private boolean isDead;
        private long lastArrivalMicros;

        Direction(String from, String to) {
            this.from = from;
            this.to = to;
        }

        boolean isOf(String name) {
            return from.equals(name) || to.equals(name);
        }

        boolean reaches() {
            return !isDead
                    && cutOff.contains(from) == cutOff.contains(to)
                    && !(blocked.contains(from) && blocked.contains(to));
        }

        void later(Runnable arrival) {
            long now = time.now(TimeUnit.MICROSECONDS);
            lastArrivalMicros = Math.max(lastArrivalMicros, now + 1 + random.nextInt(MAX_DELAY_MICROS));
            time.schedule(
                    () -> {
                        try {
                            arrival.run();
                        } catch (RuntimeException | Error failure) {
                            failures.add(failure);
                        }
                    },
                    lastArrivalMicros - now,
                    TimeUnit.MICROSECONDS);
        }

        @Override
        public void carry(Kind kind, int stream, byte[] frame) {
            bytes += frame.length;
            boolean isHandshake = kind == Kind.HELLO || kind == Kind.WELCOME;
            if (isHandshake || (reaches() && random.nextDouble() >= loss)) {
                later(() -> {
                    if (receiver != null && !isDead) {
                        receiver.carry(kind, stream, frame);
                    }
                });
            }
        }

        @Override
        public void close() {
            directions.remove(this);
            later(this::end);
        }

        void end() {
            if (receiver != null) {
                receiver.close();
            }
        }
    }
}
