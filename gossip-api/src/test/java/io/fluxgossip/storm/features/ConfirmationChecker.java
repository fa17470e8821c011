package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.ACK_FAILS_AFTER_A_FAULT;
import static io.fluxgossip.storm.Exemption.AWAITED_WRITER_HAS_CRASHED;
import static io.fluxgossip.storm.Exemption.CONVERGED_IS_SILENT;
import static io.fluxgossip.storm.Exemption.CONVERGED_WITHOUT_A_FAILED_MEMBER;
import static io.fluxgossip.storm.Exemption.NODE_LACKS_ROOM;
import static java.time.Duration.ofMillis;

import io.fluxgossip.Ack;
import io.fluxgossip.Health;
import io.fluxgossip.model.Version;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Checks {@code whenHeldBy}, {@code await} and {@code converged} against the values that the members show. */
final class ConfirmationChecker implements Checker {

    private static final int ACK_LIMIT = 20_000;

    private final World world;
    private final List<TopicChecker<?>> topics;
    private final List<Wait> waits = new ArrayList<>();
    private final List<Barrier> barriers = new ArrayList<>();

    /** A call that has not ended, with the condition under which it need not. */
    private record Wait(Instance caller, Check check, Write write, BooleanSupplier isExempt) {}

    ConfirmationChecker(World world, List<TopicChecker<?>> topics) {
        this.world = world;
        this.topics = topics;
    }

    @Override
    public void perform(Step step, Instance instance) {
        for (TopicChecker<?> topic : topics) {
            if (!topic.topics.containsKey(instance)) {
                continue;
            }
            if (step.action() == Action.CONVERGED && topic instanceof ValueChecker values) {
                barriers.add(new Barrier(values, instance, step.amount() % 3 == 0));
            }
            Write write = topic.writes.isEmpty() ? null : topic.writes.get(topic.writes.size() - 1);
            if (write == null || write.version == null || write.at < world.now() - World.TICK) {
                continue;
            }
            if (step.action() == Action.CONFIRM && write.writer.equals(instance)) {
                confirm(topic, write, write.version, step.amount() % 6);
            } else if (step.action() == Action.AWAIT) {
                await(topic, write, write.version, instance);
            }
        }
    }

    private void confirm(TopicChecker<?> topic, Write write, Version version, int variant) {
        Instance caller = write.writer;
        long calledAt = world.now();
        List<Instance> members = world.members();
        List<Instance> holders = topic.holders();
        Ack ack = List.of(
                        Ack.all(),
                        Ack.holders(),
                        Ack.of(world.plan.members() / 2 + 1),
                        Ack.of(2),
                        Ack.of(3),
                        Ack.holders().orAlone())
                .get(variant);
        // While JOINING, the calls "wait until the members are counted", and "Nodes that are still starting may not be
        // counted". A joining node lists no others.
        long listed = caller.isJoining() ? 1 : 1L + caller.node.currentMembers().size();
        long needed =
                List.of(listed, 1L, world.plan.members() / 2 + 1L, 2L, 3L, 1L).get(variant);
        boolean isEasy = world.calmFor() > 4_000 && holders.size() == members.size() && members.size() >= needed;
        Wait wait = new Wait(caller, Check.ACK_NEVER_ENDS, write, () -> false);
        waits.add(wait);
        Coverage.count(wait.check);
        topic.topic(caller)
                .whenHeldBy(version, ack, ofMillis(world.plan.stretched(ACK_LIMIT)))
                .doFinally(signal -> waits.remove(wait))
                .subscribe(
                        held -> {
                            world.log(ack + " confirms " + write + ": " + held.by());
                            // "Each member that the Ack requires holds the write".
                            world.check(
                                    held.by().size() >= needed,
                                    Check.ACK_TOO_FEW_MEMBERS,
                                    () -> ack + " of " + listed + ": " + held);
                            members.stream()
                                    .filter(member -> held.by().contains(member.name))
                                    .forEach(member -> checkReceipt(topic, member, write));
                        },
                        error -> {
                            boolean mustSucceed = isEasy
                                    && (members.size() > 1 || !caller.hasSeenFailure || variant == 5)
                                    && caller.isUp()
                                    && world.calmFor() > world.now() - calledAt
                                    && holders.stream()
                                            .allMatch(member ->
                                                    member.isUp() && topic.hasRoom(member) && !topic.isFull(member));
                            world.check(
                                    ACK_FAILS_AFTER_A_FAULT.appliesIf(!mustSucceed),
                                    Check.ACK_FAILS_WITHOUT_A_FAULT,
                                    () -> write + ": " + error);
                        });
    }

    /** A receipt also covers the earlier writes of the writer that are the last ones of their keys. */
    private static void checkReceipt(TopicChecker<?> topic, Instance member, Write write) {
        topic.confirmed(member, write, Check.CONFIRMED_BUT_NOT_HELD);
        if (member.isUp() && topic.hasRoom(member) && !topic.isFull(member)) {
            topic.writes.stream()
                    .filter(earlier -> earlier.writer.equals(write.writer) && earlier.isOlderThan(write))
                    .filter(earlier -> topic.writesOf(earlier.key)
                            .allMatch(other -> other.equals(earlier) || other.isOlderThan(earlier)))
                    .forEach(earlier -> topic.expect(member, earlier, Check.CONFIRMED_BUT_NOT_HELD));
        }
    }

    private void await(TopicChecker<?> topic, Write write, Version version, Instance caller) {
        // It "waits until that write has arrived".
        Wait wait = new Wait(
                caller,
                Check.AWAIT_NEVER_ENDS,
                write,
                () -> NODE_LACKS_ROOM.appliesIf(!topic.hasRoom(caller))
                        || AWAITED_WRITER_HAS_CRASHED.appliesIf(
                                !write.survives() && !topic.shown(caller).contains(write)));
        waits.add(wait);
        Coverage.count(wait.check);
        topic.topic(caller)
                .await(version)
                .doFinally(signal -> waits.remove(wait))
                .subscribe(
                        arrived -> {
                            // "When the call emits, this node holds that write or a newer one of its key".
                            if (caller.isUp()) {
                                topic.expect(
                                        caller,
                                        write,
                                        Check.AWAITED_BUT_NOT_HELD,
                                        () -> AWAITED_WRITER_HAS_CRASHED.appliesIf(write.writer.countsAsCrashed()));
                            }
                        },
                        closed -> {});
    }

    @Override
    public void probe() {
        for (TopicChecker<?> topic : topics) {
            topic.writes.stream()
                    .filter(write -> world.plan.has(Feature.ACKS) && write.writer.isUp() && write.version != null)
                    .reduce((earlier, later) -> later)
                    .ifPresent(last -> confirm(topic, last, Objects.requireNonNull(last.version), 0));
            if (topic instanceof ValueChecker values && world.plan.has(Feature.CONVERGED)) {
                values.holders().stream().limit(2).forEach(member -> barriers.add(new Barrier(values, member, false)));
            }
        }
    }

    @Override
    public void settled() {
        for (Wait wait : waits) {
            world.check(
                    !wait.caller.isUp() || wait.isExempt.getAsBoolean(),
                    wait.check,
                    () -> wait.caller + " waits for " + wait.write);
        }
        barriers.forEach(Barrier::settled);
    }

    /** A subscription to the converged states of the plain topic. */
    private final class Barrier {
        private final ValueChecker values;
        private final Instance caller;
        private final boolean needsAll;
        private final Map<Instance, List<Write>> heldAtSubscription = new LinkedHashMap<>();
        private @Nullable Map<String, String> last;

        /** The members that had the topic open before the next element was pinned. */
        private List<Instance> holders;

        private long since = world.now();

        Barrier(ValueChecker values, Instance caller, boolean needsAll) {
            this.values = values;
            this.caller = caller;
            this.needsAll = needsAll;
            holders = values.holders();
            holders.forEach(member -> heldAtSubscription.put(member, values.shown(member)));
            values.topic(caller)
                    .converged(needsAll ? Ack.all() : Ack.holders())
                    .filter(state -> caller.isUp())
                    .subscribe(state -> onElement(new TreeMap<>(state.entries())), closed -> {});
        }

        private void onElement(Map<String, String> state) {
            world.log(caller + " emits the converged state " + state);
            for (Instance member : holders) {
                boolean counts =
                        member.isUp() && (member.equals(caller) || caller.hasListed(member, since - World.TICK));
                BooleanSupplier isExempt = () -> CONVERGED_WITHOUT_A_FAILED_MEMBER.appliesIf(!counts);
                // "Each counted member holds every entry of an element, or a newer write of that key"
                state.values()
                        .forEach(value ->
                                values.expect(member, values.writeOf(value), Check.CONVERGED_BUT_NOT_HELD, isExempt));
                // "The first element contains all that this node and the counted members held at the subscription"
                heldAtSubscription
                        .getOrDefault(member, List.of())
                        .forEach(write -> expectIn(state, write, Check.CONVERGED_NO_BARRIER, isExempt));
            }
            if (last != null) {
                last.values()
                        .forEach(value ->
                                expectIn(state, values.writeOf(value), Check.CONVERGED_GOES_BACK, () -> false));
            }
            heldAtSubscription.clear();
            last = state;
            holders = values.holders();
            since = world.now();
        }

        private void expectIn(Map<String, String> state, Write write, Check check, BooleanSupplier isExempt) {
            world.check(
                    values.accountsFor(caller, state.get(write.key), write) || isExempt.getAsBoolean(),
                    check,
                    () -> caller + " emits " + state + " without " + write);
        }

        /** "When writes stop, the last element is the state of the members." */
        void settled() {
            if (!caller.isUp()) {
                return;
            }
            boolean mayBeSilent =
                    (needsAll && values.holders().size() < world.members().size())
                            || !values.holders().stream().allMatch(values::hasRoom)
                            || caller.node.currentHealth().state() == Health.State.ISOLATED;
            world.check(
                    values.topic(caller).snapshot().equals(last) || CONVERGED_IS_SILENT.appliesIf(mayBeSilent),
                    Check.CONVERGED_OUT_OF_DATE,
                    () -> values.describe(caller) + ", and emitted " + last);
        }
    }
}
