package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Short-lived nodes join, write and leave for weeks while three nodes stay. The retained state is bounded by the
 * current entries, not by the number of origins.
 *
 * <p>Simulating that many complete nodes would take an hour. Only the three permanent nodes are real cores. Each other
 * node is represented by its writes, which are sent to one of the three, and by its entry in the live view. Time
 * advances in steps of half an hour, and many nodes run in each step.
 */
@Tag("long")
@Tag("virtual-time")
class OriginChurnTest {

    private static final int ORIGINS = SampleSize.of(30_000, 100_000);

    /** Number of keys that all nodes write. */
    private static final int COMMON_KEYS = 64;

    /** Number of short-lived nodes that run at the same time. */
    private static final int CONCURRENT_ORIGINS = 50;

    private static final Duration HALF_HOUR = Duration.ofMinutes(30);
    private static final Duration TOMBSTONE_TTL = HALF_HOUR.multipliedBy(4);
    /** In async mode, a delete is kept for 16 intervals even if its {@code tombstoneTtl} is shorter. */
    private static final Duration DELETE_RETENTION = HALF_HOUR.multipliedBy(16);

    private static final TopicConfig TOPIC =
            TopicConfig.of("t").withMode(Mode.async(HALF_HOUR)).withTombstoneTtl(TOMBSTONE_TTL);

    private final SplittableRandom random = new SplittableRandom(1);
    private final PermanentNodes permanent =
            new PermanentNodes(List.of(new NodeId("a", 1), new NodeId("b", 1), new NodeId("c", 1)));

    @Test
    void retainedStateIsBoundedByCurrentEntriesNotByDepartedOrigins() {
        int maxOfFirstTenth = segmentOrigins(0, ORIGINS / 10);
        int maxOfRest = segmentOrigins(ORIGINS / 10, ORIGINS);
        assertThat(maxOfRest).as("histories and keys").isLessThan(maxOfFirstTenth * 11 / 10);
        permanent.advance(DELETE_RETENTION.plus(TOMBSTONE_TTL));
        int origins = permanent.cores.size() + COMMON_KEYS;
        assertThat(permanent.cores.values()).allSatisfy(core -> {
            assertThat(replica(core).digest().watermarks()).hasSizeLessThanOrEqualTo(origins);
            assertThat(replica(core).histories()).hasSizeLessThanOrEqualTo(origins);
            assertThat(replica(core).entryCount()).isEqualTo(COMMON_KEYS);
            assertThat(core.counters().get(Counter.RUNS_REFUSED)).isZero();
        });
        assertThat(permanent.cores.values())
                .extracting(core -> replica(core).fingerprint())
                .containsOnly(replica(permanent.any(random)).fingerprint());
    }

    /** Runs the nodes with these numbers, and returns the highest sampled number of histories plus entries. */
    private int segmentOrigins(int from, int to) {
        int max = 0;
        for (int first = from; first < to; first += CONCURRENT_ORIGINS) {
            List<NodeId> origins = IntStream.range(first, first + CONCURRENT_ORIGINS)
                    .mapToObj(number -> new NodeId("n" + number % 1_000, number))
                    .toList();
            permanent.setMembers(origins);
            origins.forEach(this::segmentOrigin);
            permanent.write(permanent.any(random), "common " + random.nextInt(COMMON_KEYS), Bytes.EMPTY);
            permanent.setMembers(List.of());
            permanent.advance(HALF_HOUR);
            Replica some = replica(permanent.any(random));
            max = Math.max(max, some.histories().size() + some.entryCount());
        }
        return max;
    }

    private static Replica replica(GossipCore core) {
        return core.replica(TOPIC.name());
    }

    /**
     * Makes the writes of one short-lived node. One in four leaves before it deletes its own key; another node does.
     */
    private void segmentOrigin(NodeId origin) {
        long begin = permanent.now << Version.COUNTER_BITS;
        GossipCore peer = permanent.any(random);
        Entry own = write(origin, begin + 1, "of " + origin, Bytes.EMPTY);
        Entry common = write(origin, begin + 2, "common " + random.nextInt(COMMON_KEYS), Bytes.EMPTY);
        deliver(peer, new Segment(origin, 0, begin + 2, List.of(own, common)));
        if (random.nextInt(4) == 0) {
            permanent.write(peer, "of " + origin, null);
        } else {
            deliver(
                    peer,
                    new Segment(origin, begin + 2, begin + 3, List.of(write(origin, begin + 3, "of " + origin, null))));
        }
    }

    private static Entry write(NodeId origin, long timestamp, String key, @Nullable Bytes value) {
        return new Entry(Bytes.utf8(key), value, new Version(timestamp, origin));
    }

    private void deliver(GossipCore peer, Segment segment) {
        Message.Push push = new Message.Push(TOPIC.name(), Delta.of(segment));
        permanent.performAll(peer, peer.receive(permanent.now, segment.origin(), push));
    }

    /** The permanent cores. Their messages arrive at once, and their timers fire every half hour. */
    private static final class PermanentNodes {
        final Map<NodeId, GossipCore> cores = new TreeMap<>();
        private final Map<GossipCore, Map<Timer, Long>> timers = new LinkedHashMap<>();
        private final Deque<PendingEffect> todo = new ArrayDeque<>();
        long now = VirtualWorld.EPOCH_MILLIS;

        private record PendingEffect(GossipCore from, Effect effect) {}

        PermanentNodes(List<NodeId> ids) {
            for (NodeId id : ids) {
                GossipCore core = new GossipCore(NodeConfig.of(id), new SplittableRandom(cores.size()));
                cores.put(id, core);
                timers.put(core, new LinkedHashMap<>());
                performAll(core, core.open(now, TOPIC, Replica.empty(TOPIC, id)));
            }
            setMembers(List.of());
        }

        GossipCore any(SplittableRandom random) {
            return List.copyOf(cores.values()).get(random.nextInt(cores.size()));
        }

        /** Sets the members to the permanent nodes plus the given ones. */
        void setMembers(List<NodeId> others) {
            List<NodeId> members = new ArrayList<>(cores.keySet());
            members.addAll(others);
            LiveView view = LiveView.of(members);
            cores.values().forEach(core -> performAll(core, core.setMembers(now, view)));
        }

        void write(GossipCore core, String key, @Nullable Bytes value) {
            performAll(
                    core, core.write(now, TOPIC.name(), Bytes.utf8(key), value).effects());
        }

        void advance(Duration duration) {
            for (long end = now + duration.toMillis(); now < end; ) {
                now += HALF_HOUR.toMillis();
                timers.forEach(this::fireDue);
            }
        }

        private void fireDue(GossipCore core, Map<Timer, Long> armed) {
            List<Timer> due = armed.entrySet().stream()
                    .filter(timer -> timer.getValue() <= now)
                    .map(Map.Entry::getKey)
                    .toList();
            due.forEach(armed::remove);
            due.forEach(timer -> performAll(core, core.fired(now, timer)));
        }

        void performAll(GossipCore core, List<Effect> effects) {
            effects.forEach(effect -> todo.add(new PendingEffect(core, effect)));
            while (!todo.isEmpty()) {
                PendingEffect pending = todo.remove();
                perform(pending.from(), pending.effect());
            }
        }

        /** Returns the core of a permanent node. */
        private GossipCore core(NodeId id) {
            return Objects.requireNonNull(cores.get(id));
        }

        private Map<Timer, Long> timersOf(GossipCore core) {
            return Objects.requireNonNull(timers.get(core));
        }

        private void perform(GossipCore from, Effect effect) {
            if (effect instanceof Effect.Arm arm) {
                timersOf(from).merge(arm.timer(), now + arm.delayMillis(), Math::min);
            } else if (effect instanceof Effect.Connect connect) {
                connect(from, connect.peer());
            } else if (effect instanceof Effect.Disconnect disconnect) {
                GossipCore to = core(disconnect.peer());
                performAll(to, to.linkDown(now, from.self()));
            } else if (effect instanceof Effect.Send send) {
                GossipCore to = core(send.peer());
                performAll(to, to.receive(now, from.self(), send.message()));
                performAll(from, from.ready(now, to.self()));
            } else if (effect instanceof Effect.Ask ask) {
                GossipCore to = core(ask.peer());
                Answered answered = to.answer(now, from.self(), ask.message());
                performAll(to, answered.effects());
                performAll(from, from.receive(now, to.self(), answered.answer()));
            } else if (effect instanceof Effect.Stream stream) {
                PieceReader pieces = core(stream.peer()).pieces(from.self(), stream.message());
                while (from.wants(stream.peer(), stream.message())) {
                    performAll(from, from.receive(now, stream.peer(), pieces.next(now)));
                }
            }
        }

        private void connect(GossipCore from, NodeId peer) {
            GossipCore to = cores.get(peer);
            if (to == null) {
                performAll(from, from.unreachable(now, peer));
            } else {
                performAll(to, to.linkUp(now, from.self(), false));
                performAll(from, from.linkUp(now, peer, true));
            }
        }
    }
}
