package io.fluxgossip.protocol;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Cores that are all connected to each other, with one topic in sync mode and one regular exchange a day.
 * Messages take no time. A test can read them, and hold some of them back.
 */
public final class ConnectedCores {

    public static final String TOPIC = "t";

    private static final TopicConfig CONFIG = TopicConfig.of(TOPIC)
            .withMode(Mode.sync().repairEvery(Duration.ofHours(24)))
            .withDissemination(Dissemination.flood(Topology.full()));

    /** A message with its sender and receiver. */
    public record Sent(NodeId from, NodeId to, Message message) {}

    private final Map<NodeId, GossipCore> cores = new LinkedHashMap<>();
    private final Deque<Runnable> inputs = new ArrayDeque<>();
    private final NavigableMap<Long, List<Runnable>> timers = new TreeMap<>();
    private final List<Sent> sent = new ArrayList<>();
    private final List<Sent> held = new ArrayList<>();
    private final Map<Long, Effect.Progress> progress = new HashMap<>();
    private Predicate<Sent> isHeld = message -> false;
    private long now = TwoCores.NOW;
    private long calls;

    public ConnectedCores(int count) {
        for (int i = 0; i < count; i++) {
            cores.put(id(i), new GossipCore(NodeConfig.of(id(i)), new SplittableRandom(i)));
            open(id(i));
        }
        setMembers(ids());
        for (NodeId one : ids()) {
            for (NodeId other : ids()) {
                if (!one.equals(other)) {
                    perform(one, core(one).linkUp(now, other, one.compareTo(other) < 0));
                }
            }
        }
        advance(5_000);
        sent.clear();
    }

    public static NodeId id(int index) {
        return new NodeId("n" + (10 + index), 1);
    }

    public List<NodeId> ids() {
        return List.copyOf(cores.keySet());
    }

    private GossipCore core(NodeId id) {
        return Objects.requireNonNull(cores.get(id));
    }

    // Inputs

    public void setMembers(List<NodeId> members) {
        members.forEach(id -> input(id, core -> core.setMembers(now, LiveView.of(members))));
    }

    public void open(NodeId id) {
        input(id, core -> core.open(now, CONFIG, Replica.empty(CONFIG, id)));
    }

    public void close(NodeId id) {
        input(id, core -> core.close(now, TOPIC));
    }

    public void write(NodeId id, String key) {
        input(
                id,
                core -> core.write(now, TOPIC, Bytes.utf8(key), Bytes.utf8("v")).effects());
    }

    /** Lets a node wait for a goal, and returns the number of the call. */
    public long await(NodeId id, Goal goal) {
        long call = ++calls;
        input(id, core -> core.await(now, call, goal.withEachChange()));
        return call;
    }

    public void cancel(NodeId id, long call) {
        input(id, core -> core.cancel(now, call));
    }

    /** Delivers a notice that the test has made. */
    public void deliver(NodeId from, NodeId to, Message.Notice notice) {
        input(to, core -> core.receive(now, from, notice));
    }

    public void advance(long millis) {
        long end = now + millis;
        runInputs();
        while (!timers.isEmpty() && timers.firstKey() <= end) {
            now = timers.firstKey();
            inputs.addAll(timers.pollFirstEntry().getValue());
            runInputs();
        }
        now = end;
    }

    /** Holds back all further messages that match, instead of those that matched so far. */
    public void hold(Predicate<Sent> condition) {
        isHeld = condition;
    }

    /** Delivers the messages that have been held back. */
    public void deliverHeld() {
        held.forEach(message -> inputs.add(() -> receive(message)));
        held.clear();
        runInputs();
    }

    /** Delivers the messages that have been held back, and holds no further ones. */
    public void release() {
        hold(message -> false);
        deliverHeld();
    }

    // Results

    public boolean isMet(long call) {
        Effect.Progress last = progress.get(call);
        return last != null && last.status() == WaitStatus.MET;
    }

    public Map<NodeId, Receipt> receipts(long call) {
        return Objects.requireNonNull(progress.get(call)).receipts();
    }

    public boolean holds(NodeId id, String key) {
        return core(id).replica(TOPIC).get(Bytes.utf8(key)) != null;
    }

    /** Returns the messages of one kind that a node has sent, in their order. */
    public List<Sent> sentBy(NodeId id, Class<? extends Message> kind) {
        return sent.stream()
                .filter(one -> one.from.equals(id) && kind.isInstance(one.message))
                .toList();
    }

    private void input(NodeId id, Function<GossipCore, List<Effect>> input) {
        perform(id, input.apply(core(id)));
        runInputs();
    }

    private void runInputs() {
        while (!inputs.isEmpty()) {
            inputs.remove().run();
        }
    }

    private void perform(NodeId id, List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send) {
                send(new Sent(id, send.peer(), send.message()));
                inputs.add(() -> perform(id, core(id).ready(now, send.peer())));
            } else if (effect instanceof Effect.Ask ask) {
                send(new Sent(id, ask.peer(), ask.message()));
            } else if (effect instanceof Effect.Arm arm) {
                timers.computeIfAbsent(now + arm.delayMillis(), time -> new ArrayList<>())
                        .add(() -> perform(id, core(id).fired(now, arm.timer())));
            } else if (effect instanceof Effect.Progress report) {
                progress.put(report.call(), report);
            }
        }
    }

    private void send(Sent message) {
        sent.add(message);
        if (isHeld.test(message)) {
            held.add(message);
        } else {
            inputs.add(() -> receive(message));
        }
    }

    private void receive(Sent one) {
        if (one.message instanceof Message.Exchange exchange) {
            Answered answered = core(one.to).answer(now, one.from, exchange);
            send(new Sent(one.to, one.from, answered.answer()));
            perform(one.to, answered.effects());
        } else {
            perform(one.to, core(one.to).receive(now, one.from, (Message.News) one.message));
        }
    }
}
