package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.LEAVE_OF_A_READER;
import static io.fluxgossip.storm.Exemption.LEAVE_WAITS_FOR_A_DISK;
import static io.fluxgossip.storm.Exemption.LEAVE_WAITS_FOR_ROOM;
import static java.time.Duration.ofMillis;

import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Rights.Access;
import io.fluxgossip.storm.SteadyWrites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/**
 * Checks that a leave among reachable members with room ends in time. With slow modes, all members also write during
 * the leave, behind a backlog, and those that stay must hold each write that has completed on the leaver.
 */
final class LeaveChecker implements Checker {

    /** Time in milliseconds that a leave must stay below within a region. */
    static final int LIMIT = 5_000;

    private final World world;
    private final boolean isBusy;

    /** Number of keys that the first member writes at its start. */
    private final int keys;

    private final TopicSpec<String, byte[]> spec;
    private final Map<Instance, SteadyWrites> writesDuringLeave = new HashMap<>();

    LeaveChecker(World world) {
        this.world = world;
        keys = world.plan.has(Feature.LARGE_TOPIC) ? 10_000 * (2 + world.plan.choose("large topic", 3)) : 0;
        isBusy = (world.plan.has(Feature.SLOW_MODES) || keys > 0) && !world.plan.has(Feature.BUDGETS);
        spec = world.plan.slowMode().map(SteadyWrites.SPEC::mode).orElse(SteadyWrites.SPEC);
    }

    @Override
    public void open(Instance instance) {
        if (isBusy && !instance.isObserver()) {
            Topic<String, byte[]> topic = instance.node.topic(spec);
            instance.topics.put(spec.name(), topic);
            if (world.starts == 1 && keys > 0) {
                topic.putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, new byte[1])))
                        .subscribe(null, closed -> {});
            }
        }
    }

    @Override
    public void beforeLeave(Instance leaver) {
        if (isBusy && isUndisturbedSince(world.now())) {
            SteadyWrites writes = new SteadyWrites(world.cluster, spec);
            writesDuringLeave.put(leaver, writes);
            writes.writeBacklog(leaver.node);
            staying().forEach(member -> writes.start(member.node, ofMillis(5)));
            world.advance(1 + world.plan.choose("writes before leave " + world.starts, World.TICK));
        }
    }

    private List<Instance> staying() {
        return world.members().stream().filter(member -> !member.isLeaving).toList();
    }

    private boolean isUndisturbedSince(long time) {
        return Math.max(world.disturbedAt, world.crashedAt) < time - world.plan.ofDetection(World.SPREAD)
                && world.clockJumps == 0
                && world.members().stream().noneMatch(Instance::isJoining);
    }

    @Override
    public void left(Instance leaver, long since) {
        SteadyWrites writes = writesDuringLeave.remove(leaver);
        if (writes != null) {
            writes.stop();
        }
        List<Instance> receivers = staying().stream()
                .filter(member -> leaver.hasListed(member, since))
                .toList();
        if (!isUndisturbedSince(since) || receivers.isEmpty()) {
            return;
        }
        // "A handover compares 4,096 keys in each round trip", and does so again after the last writes.
        long limit = LIMIT
                + world.roundTrips(24)
                + 2L * keys / 4_096 * (world.roundTrips(1) + 2L * world.plan.localLatency());
        world.check(
                world.now() - since < limit || mayWait(leaver, since),
                Check.LEAVE_IS_LATE,
                () -> leaver + " began at " + since);
        if (writes != null && leaver.leaveFailure == null) {
            world.check(
                    receivers.stream()
                                    .anyMatch(member -> SteadyWrites.countLacking(
                                                    member.node.topic(spec), writes.completedOn(leaver.node))
                                            == 0)
                            || LEAVE_OF_A_READER.appliesIf(isReader(leaver)),
                    Check.LEAVE_LOSES_COMPLETED_WRITES,
                    leaver::toString);
        }
    }

    private boolean mayWait(Instance leaver, long since) {
        boolean lacksRoom = !world.checkers.stream().allMatch(Checker::hasEveryMemberRoom)
                || world.members().stream()
                        .anyMatch(member -> (world.plan.has(Feature.LIMITS) || world.plan.has(Feature.BUDGETS))
                                && member.hasLackedRoom());
        boolean waitsForDisk = world.plan.has(Feature.DURABLE)
                && Stream.concat(Stream.of(leaver), world.members().stream())
                        .anyMatch(member -> member.diskStalledAt >= since - 5_000 - World.TICK);
        return LEAVE_WAITS_FOR_ROOM.appliesIf(lacksRoom)
                || LEAVE_OF_A_READER.appliesIf(isReader(leaver))
                || LEAVE_WAITS_FOR_A_DISK.appliesIf(waitsForDisk);
    }

    private boolean isReader(Instance leaver) {
        return FeedChecker.accessOf(leaver.name, world.plan) == Access.READ
                || RightsChecker.isReader(leaver.name, world.plan);
    }
}
