package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Two connected cores without a network. A message is delivered only when the test delivers it. */
public final class TwoCores {

    public static final String TOPIC = "t";
    public static final long NOW = 1_767_225_600_000L;
    public static final long SECOND = 1_000;
    public static final Timer ROUND = Timer.round(1_000);

    public final NodeId a = new NodeId("a", 1);
    public final NodeId b = new NodeId("b", 1);

    /** A third member without any connection. Only {@link #amongThree} adds it to the view. */
    public final NodeId c = new NodeId("c", 1);

    public final GossipCore coreA;
    public final GossipCore coreB;

    /** The time in milliseconds at which {@link #deliverAll} delivers messages. */
    public long now = NOW;

    public TwoCores() {
        this(
                TopicConfig.of(TOPIC)
                        .withMode(Mode.sync().repairEvery(Duration.ofHours(1)))
                        .withDissemination(Dissemination.flood(Topology.full())),
                NodeConfig.DELTA_BYTES);
    }

    public TwoCores(TopicConfig topic, int deltaBytes) {
        coreA = core(a, deltaBytes, topic);
        coreB = core(b, deltaBytes, topic);
        LiveView both = LiveView.of(List.of(a, b));
        coreA.setMembers(NOW, both);
        coreB.setMembers(NOW, both);
        answer(coreA.linkUp(NOW, b, true), coreB, coreA);
        answer(coreB.linkUp(NOW, a, false), coreA, coreB);
    }

    private TwoCores(TopicConfig... topics) {
        coreA = core(a, NodeConfig.DELTA_BYTES, topics);
        coreB = core(b, NodeConfig.DELTA_BYTES, topics);
        LiveView all = LiveView.of(List.of(a, b, c));
        coreA.setMembers(now, all);
        coreB.setMembers(now, all);
        coreA.linkUp(now, b, true);
        coreB.linkUp(now, a, false);
    }

    /** Returns two connected cores with these topics, in a cluster of three members. */
    public static TwoCores amongThree(TopicConfig... topics) {
        return new TwoCores(topics);
    }

    /** Returns the state that a node announces in its hello. */
    public static MemberState memberState(NodeId id) {
        return MemberState.of(id, id.name() + ":1", Map.of());
    }

    private static GossipCore core(NodeId id, int deltaBytes, TopicConfig... topics) {
        GossipCore core = new GossipCore(NodeConfig.of(id).withDeltaBytes(deltaBytes), new SplittableRandom(1));
        for (TopicConfig topic : topics) {
            core.open(NOW, topic, Replica.empty(topic, id));
        }
        return core;
    }

    /** Delivers each request among the effects and its answer, and returns the effects of the answers. */
    public List<Effect> answer(List<Effect> effects, GossipCore answering, GossipCore asking) {
        List<Effect> next = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Ask ask) {
                next.addAll(asking.receive(
                        NOW,
                        answering.self(),
                        answering.answer(NOW, asking.self(), ask.message()).answer()));
            }
        }
        return next;
    }

    /** Writes at node a and returns the resulting push. */
    public Message.Push writeAtA(String key, @Nullable String value) {
        List<Effect> effects = coreA.write(NOW, TOPIC, Bytes.utf8(key), value == null ? null : Bytes.utf8(value))
                .effects();
        Message.Push push = pushes(effects).get(0);
        coreA.ready(NOW, b);
        return push;
    }

    public List<Effect> receiveAtB(Message.News news) {
        return coreB.receive(NOW, a, news);
    }

    public static List<Message.Push> pushes(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> ((Effect.Send) effect).message())
                .filter(Message.Push.class::isInstance)
                .map(Message.Push.class::cast)
                .toList();
    }

    public static List<Effect.Ask> asks(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Ask.class::isInstance)
                .map(Effect.Ask.class::cast)
                .toList();
    }

    /** Returns the digest requests of all exchanges among the effects, in order. */
    public static List<DigestRequest> requests(List<Effect> effects) {
        return asks(effects).stream()
                .flatMap(ask -> ask.message().requests().stream())
                .toList();
    }

    /** Returns the first effect that arms a timer of this kind. */
    public static Effect.Arm armed(List<Effect> effects, Timer.Kind kind) {
        return effects.stream()
                .filter(effect ->
                        effect instanceof Effect.Arm arm && arm.timer().kind() == kind)
                .map(Effect.Arm.class::cast)
                .findFirst()
                .orElseThrow();
    }

    @Nullable
    public String valueAtB(String key) {
        var entry = coreB.replica(TOPIC).get(Bytes.utf8(key));
        return entry == null || entry.value() == null ? null : entry.value().toUtf8();
    }

    /** Delivers the messages of a to b, and the replies, until none is left. Returns the pushes of a. */
    public List<Message.Push> deliverAll(List<Effect> effects) {
        List<Message.Push> pushes = new ArrayList<>();
        Deque<Effect> todo = new ArrayDeque<>(effects);
        while (!todo.isEmpty()) {
            Effect effect = todo.remove();
            if (effect instanceof Effect.Ask ask && ask.peer().equals(b)) {
                todo.addAll(coreA.receive(
                        now, b, coreB.answer(now, a, ask.message()).answer()));
            } else if (effect instanceof Effect.Stream stream && stream.peer().equals(b)) {
                PieceReader reader = coreB.pieces(a, stream.message());
                while (coreA.wants(b, stream.message())) {
                    todo.addAll(coreA.receive(now, b, reader.next(now)));
                }
            } else if (effect instanceof Effect.Send send && send.message() instanceof Message.Push push) {
                pushes.add(push);
                coreB.receive(now, a, push);
                todo.addAll(coreA.ready(now, b));
            }
        }
        return pushes;
    }

    /** Fires rounds at a until one sends b a request for this topic; fails after 100 rounds. */
    public void fireRoundsUntilRequested(String topic) {
        Optional<Effect> asked = Optional.empty();
        for (int round = 0; round < 100 && asked.isEmpty(); round++) {
            asked = coreA.fired(now, ROUND).stream()
                    .filter(effect -> effect instanceof Effect.Ask ask
                            && ask.peer().equals(b)
                            && ask.message().requests().stream()
                                    .anyMatch(request -> request.topic().equals(topic)))
                    .findFirst();
        }
        assertThat(asked).isPresent();
    }

    public static Segment segment(NodeId origin, long after, long timestamp, String key) {
        Entry entry = new Entry(Bytes.utf8(key), Bytes.utf8("v"), new Version(timestamp, origin));
        return new Segment(origin, after, timestamp, List.of(entry));
    }

    public static Message.Push push(String topic, Segment... segments) {
        return new Message.Push(topic, Delta.of(segments));
    }

    public static Message.Push writtenByMany(String topic, String prefix, int origins) {
        TreeMap<NodeId, Segment> segments = new TreeMap<>();
        for (int i = 0; i < origins; i++) {
            NodeId origin = new NodeId(prefix + i, 1);
            segments.put(origin, segment(origin, 0, 1L << Version.COUNTER_BITS, prefix + i));
        }
        return new Message.Push(topic, new Delta(List.copyOf(segments.values())));
    }
}
