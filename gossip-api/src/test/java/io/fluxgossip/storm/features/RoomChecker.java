package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.FAULT_DELAYS_THE_WRITE;
import static io.fluxgossip.storm.Exemption.ROOM_LEAVE_FAILS_AFTER_A_FAULT;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Scope;
import io.fluxgossip.storm.Coverage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Checks <i>rooms</i>: topics that up to four members open, close and switch. Each write has a key of its own. */
final class RoomChecker implements Checker {

    private static final int ROOMS = 3;
    private static final int MAX_HOLDERS = 4;

    /** Time in which a write has to reach the holders of a room without faults: five of the longest intervals. */
    private static final int DELAY = 10_000;

    private final World world;
    private final List<Holder> holders = new ArrayList<>();
    private int writes;

    /** A room on one member, from its opening to its end. */
    private static final class Holder {
        final Instance instance;
        final Topic<String, String> topic;
        final long openedAt;
        final Map<String, Long> heldSince = new TreeMap<>();
        boolean isReady;
        boolean isClosing;
        boolean isClosed;

        Holder(Instance instance, Topic<String, String> topic, long openedAt) {
            this.instance = instance;
            this.topic = topic;
            this.openedAt = openedAt;
        }

        boolean isOpen() {
            return !isClosing && instance.isUp() && !instance.isLeaving;
        }

        Set<String> keys() {
            return new TreeSet<>(topic.snapshot().keySet());
        }

        @Override
        public String toString() {
            return topic.name() + " on " + instance + " with " + keys();
        }
    }

    RoomChecker(World world) {
        this.world = world;
    }

    private List<Holder> holdersOf(String room) {
        return holders.stream()
                .filter(holder -> holder.isOpen() && holder.topic.name().equals(room))
                .toList();
    }

    /** Only an opening uses the node of the step. The other actions take one of the holders. */
    @Override
    public void perform(Step step, Instance instance) {
        String room = "room" + step.target() % ROOMS;
        List<Holder> running = holdersOf(room).stream()
                .filter(holder -> !world.isPaused(holder.instance))
                .toList();
        if (step.action() == Step.Action.OPEN_ROOM && holdersOf(room).size() < MAX_HOLDERS) {
            openRoom(instance, room);
        } else if (!running.isEmpty()) {
            Holder holder = running.get(step.node() % running.size());
            switch (step.action()) {
                case WRITE_ROOM -> write(holder);
                case CLOSE_ROOM -> close(holder);
                case SWITCH_ROOM ->
                    holder.topic
                            .switchTo(World.mode(step.amount()), Scope.CLUSTER)
                            .subscribe();
                default -> {}
            }
        }
    }

    private void write(Holder holder) {
        String key = "k" + writes++;
        world.log(holder + " writes " + key);
        holder.topic.put(key, "").subscribe(null, closed -> {});
    }

    /** After {@code ready()}, "the node holds what the other members held of the topic when the node opened it". */
    private void openRoom(Instance instance, String room) {
        if (holders.stream()
                .anyMatch(other ->
                        other.instance.equals(instance) && other.topic.name().equals(room) && !other.isClosed)) {
            return;
        }
        Map<Holder, Set<String>> before = new LinkedHashMap<>();
        holdersOf(room).forEach(other -> before.put(other, other.keys()));
        Topic<String, String> topic = instance.node.topic(
                TopicSpec.of(room, Codec.utf8(), Codec.utf8()).mode(World.mode(world.plan.choose(room, 60))));
        Holder holder = new Holder(instance, topic, world.now());
        holders.add(holder);
        topic.ready().subscribe(null, closed -> {}, () -> {
            world.log(holder + " is ready");
            holder.isReady = true;
            before.forEach((other, keys) -> {
                if (other.isOpen()) {
                    expect(holder, keys, holder.openedAt, Check.ROOMS_READY_WITHOUT_A_WRITE);
                }
            });
        });
    }

    private void close(Holder holder) {
        world.log(holder + " closes");
        long since = world.now();
        Set<String> keys = holder.keys();
        holder.isClosing = true;
        List<Holder> successors = holdersOf(holder.topic.name()).stream()
                .filter(other -> other.isReady)
                .toList();
        Coverage.count(Check.ROOMS_A_LEAVE_FAILS_WITHOUT_A_FAULT);
        Consumer<Throwable> onFailure = failure -> {
            holder.isClosed = true;
            world.check(
                    ROOM_LEAVE_FAILS_AFTER_A_FAULT.appliesIf(Math.max(world.disturbedAt, world.crashedAt) >= 0),
                    Check.ROOMS_A_LEAVE_FAILS_WITHOUT_A_FAULT,
                    () -> holder + ": " + failure);
        };
        holder.topic.leave().subscribe(null, onFailure, () -> {
            holder.isClosed = true;
            if (holder.instance.isUp() && !holder.instance.isLeaving) {
                successors.forEach(other -> expect(other, keys, since, Check.ROOMS_CLOSED_WITHOUT_HANDOVER));
            }
        });
    }

    /** Demands that a holder has these keys, unless there was a fault shortly before that time or since. */
    private void expect(Holder holder, Set<String> keys, long since, Check check) {
        if (holder.isOpen() && !keys.isEmpty()) {
            boolean isCalm =
                    world.calmFor() > world.now() - since + World.CATCH_UP && world.disturbedAt < since - World.SPREAD;
            world.check(
                    holder.keys().containsAll(keys) || FAULT_DELAYS_THE_WRITE.appliesIf(!isCalm),
                    check,
                    () -> holder + " lacks some of " + keys);
        }
    }

    @Override
    public void observe() {
        holders.removeIf(holder -> holder.isClosed || !holder.instance.isUp());
        long due = world.now() - (world.plan.has(Feature.FEW_LINKS) ? World.SPREAD : DELAY);
        for (Holder holder : holders) {
            if (holder.isOpen()) {
                holder.keys().forEach(key -> holder.heldSince.putIfAbsent(key, world.now()));
                Set<String> old = holder.heldSince.entrySet().stream()
                        .filter(held -> held.getValue() < due)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
                holdersOf(holder.topic.name()).stream()
                        .filter(other -> other.openedAt < due)
                        .forEach(other -> expect(other, old, due, Check.ROOMS_WRITE_IS_LATE));
            }
        }
    }

    @Override
    public void probe() {
        holders.stream().filter(Holder::isOpen).forEach(this::write);
    }

    /**
     * Also moves each room to another member and closes it there, so that the check of idle traffic finds leftovers.
     */
    @Override
    public void settled() {
        for (Holder holder : holders) {
            world.check(holder.isReady && !holder.isClosing, Check.ROOMS_A_WAIT_NEVER_ENDS, holder::toString);
            holdersOf(holder.topic.name())
                    .forEach(other -> world.check(
                            other.keys().equals(holder.keys()),
                            Check.ROOMS_HOLDERS_DIFFER,
                            () -> holder + ", but " + other));
        }
        List<Instance> members = world.members();
        for (String room :
                holders.stream().map(holder -> holder.topic.name()).distinct().toList()) {
            openRoom(members.get(world.plan.choose("successor of " + room, members.size())), room);
            world.advance(World.TICK);
            for (Holder holder : holdersOf(room)) {
                write(holder);
                close(holder);
                world.advance(100);
            }
        }
        world.advanceUntil(holders::isEmpty, World.SPREAD);
    }
}
