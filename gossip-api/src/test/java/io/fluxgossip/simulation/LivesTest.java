package io.fluxgossip.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.LiveView;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeConfig;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.Replica;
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
 * Nodes come, write, and go, for months, beside three that stay: what they leave behind is bounded by what counts of
 * it, and not by how many there were.
 *
 * <p>So many whole nodes would take an hour. Those that stay are real cores; of the others there is what they write,
 * told to one of the three, and their place in the live view. Time goes on by half an hour, in which many live.
 */
@Tag("long")
class LivesTest {

    private static final int LIVES = 100_000;

    /** Keys that everybody writes. */
    private static final int COMMON_KEYS = 64;

    /** So many are there at a time. */
    private static final int TOGETHER = 50;

    private static final Duration HALF_HOUR = Duration.ofMinutes(30);
    private static final Duration TOMBSTONE_TTL = HALF_HOUR.multipliedBy(4);
    private static final TopicConfig TOPIC =
            TopicConfig.of("t").withMode(Mode.async(HALF_HOUR)).withTombstoneTtl(TOMBSTONE_TTL);

    private final SplittableRandom random = new SplittableRandom(1);
    private final Staying staying = new Staying(List.of(new NodeId("a", 1), new NodeId("b", 1), new NodeId("c", 1)));

    @Test
    void whoeverWasThereLeavesNoMoreBehindThanWhatCountsOfIt() {
        int mostOfFirstTenth = live(0, LIVES / 10);
        int mostOfOthers = live(LIVES / 10, LIVES);
        assertThat(mostOfOthers).as("histories and keys").isLessThan(mostOfFirstTenth * 11 / 10);
        staying.pass(TOMBSTONE_TTL.multipliedBy(2));
        int origins = staying.cores.size() + COMMON_KEYS;
        assertThat(staying.cores.values()).allSatisfy(core -> {
            assertThat(replica(core).digest().watermarks()).hasSizeLessThanOrEqualTo(origins);
            assertThat(replica(core).histories()).hasSizeLessThanOrEqualTo(origins);
            assertThat(replica(core).entryCount()).isEqualTo(COMMON_KEYS);
            assertThat(core.counters().get(Counter.RUNS_REFUSED)).isZero();
        });
        assertThat(staying.cores.values())
                .extracting(core -> replica(core).fingerprint())
                .containsOnly(replica(staying.any(random)).fingerprint());
    }

    /** Returns how many histories and keys a node has held at most. */
    private int live(int from, int to) {
        int most = 0;
        for (int first = from; first < to; first += TOGETHER) {
            List<NodeId> lives = IntStream.range(first, first + TOGETHER)
                    .mapToObj(number -> new NodeId("n" + number % 1_000, number))
                    .toList();
            staying.see(lives);
            lives.forEach(this::live);
            staying.write(staying.any(random), "common " + random.nextInt(COMMON_KEYS), Bytes.EMPTY);
            staying.see(List.of());
            staying.pass(HALF_HOUR);
            Replica some = replica(staying.any(random));
            most = Math.max(most, some.histories().size() + some.entryCount());
        }
        return most;
    }

    private static Replica replica(GossipCore core) {
        return core.replica(TOPIC.name());
    }

    /** Some end before they have deleted what was theirs alone; another node does that. */
    private void live(NodeId life) {
        long begin = staying.now << Version.COUNTER_BITS;
        GossipCore peer = staying.any(random);
        Entry own = write(life, begin + 1, "of " + life, Bytes.EMPTY);
        Entry common = write(life, begin + 2, "common " + random.nextInt(COMMON_KEYS), Bytes.EMPTY);
        tell(peer, new Run(life, 0, begin + 2, List.of(own, common)));
        if (random.nextInt(4) == 0) {
            staying.write(peer, "of " + life, null);
        } else {
            tell(peer, new Run(life, begin + 2, begin + 3, List.of(write(life, begin + 3, "of " + life, null))));
        }
    }

    private static Entry write(NodeId life, long timestamp, String key, @Nullable Bytes value) {
        return new Entry(Bytes.utf8(key), value, new Version(timestamp, life));
    }

    private void tell(GossipCore peer, Run run) {
        Message.Push push = new Message.Push(TOPIC.name(), Delta.of(run));
        staying.follow(peer, peer.receive(staying.now, run.origin(), push));
    }

    /** Cores whose messages arrive at once, and whose timers fire every half an hour. */
    private static final class Staying {
        final Map<NodeId, GossipCore> cores = new TreeMap<>();
        private final Map<GossipCore, Map<Timer, Long>> timers = new LinkedHashMap<>();
        private final Deque<Wish> todo = new ArrayDeque<>();
        long now = VirtualWorld.EPOCH_MILLIS;

        private record Wish(GossipCore from, Effect effect) {}

        Staying(List<NodeId> ids) {
            for (NodeId id : ids) {
                GossipCore core = new GossipCore(NodeConfig.of(id), new SplittableRandom(cores.size()));
                cores.put(id, core);
                timers.put(core, new LinkedHashMap<>());
                follow(core, core.open(now, TOPIC, Replica.empty(TOPIC, id)));
            }
            see(List.of());
        }

        GossipCore any(SplittableRandom random) {
            return List.copyOf(cores.values()).get(random.nextInt(cores.size()));
        }

        /** The members are these, and those that stay. */
        void see(List<NodeId> others) {
            List<NodeId> members = new ArrayList<>(cores.keySet());
            members.addAll(others);
            LiveView view = LiveView.of(members);
            cores.values().forEach(core -> follow(core, core.members(now, view)));
        }

        void write(GossipCore core, String key, @Nullable Bytes value) {
            follow(core, core.write(now, TOPIC.name(), Bytes.utf8(key), value).effects());
        }

        void pass(Duration duration) {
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
            due.forEach(timer -> follow(core, core.fired(now, timer)));
        }

        void follow(GossipCore core, List<Effect> effects) {
            effects.forEach(effect -> todo.add(new Wish(core, effect)));
            while (!todo.isEmpty()) {
                Wish wish = todo.remove();
                grant(wish.from(), wish.effect());
            }
        }

        /** One that stays. */
        private GossipCore core(NodeId id) {
            return Objects.requireNonNull(cores.get(id));
        }

        private Map<Timer, Long> timersOf(GossipCore core) {
            return Objects.requireNonNull(timers.get(core));
        }

        private void grant(GossipCore from, Effect effect) {
            if (effect instanceof Effect.Arm arm) {
                timersOf(from).merge(arm.timer(), now + arm.delayMillis(), Math::min);
            } else if (effect instanceof Effect.Connect connect) {
                connect(from, connect.peer());
            } else if (effect instanceof Effect.Disconnect disconnect) {
                GossipCore to = core(disconnect.peer());
                follow(to, to.linkDown(now, from.self()));
            } else if (effect instanceof Effect.Send send) {
                GossipCore to = core(send.peer());
                follow(to, to.receive(now, from.self(), send.message()));
                follow(from, from.ready(now, to.self()));
            } else if (effect instanceof Effect.Ask ask) {
                GossipCore to = core(ask.peer());
                Answered answered = to.answer(now, from.self(), ask.message());
                follow(to, answered.effects());
                follow(from, from.receive(now, to.self(), answered.answer()));
            } else if (effect instanceof Effect.Stream stream) {
                PieceReader pieces = core(stream.peer()).pieces(from.self(), stream.message());
                while (from.wants(stream.peer(), stream.message())) {
                    follow(from, from.receive(now, stream.peer(), pieces.next(now)));
                }
            }
        }

        private void connect(GossipCore from, NodeId peer) {
            GossipCore to = cores.get(peer);
            if (to == null) {
                follow(from, from.unreachable(now, peer));
            } else {
                follow(to, to.linkUp(now, from.self(), false));
                follow(from, from.linkUp(now, peer, true));
            }
        }
    }
}
