package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.WaitStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One call of the node that waits, such as {@code ready()}. Its {@link Goal} says what it waits for. Once the topic is
 * open, the goal's {@link Plan} creates a {@link Machine}: the state machine that asks the members and judges their
 * answers. This class runs that machine after each event, and reports its progress to the node.
 */
final class Wait {

    /** Stands for no time limit. */
    static final long NEVER_LATE = Long.MAX_VALUE / 2;

    /** Shortest time between two reports that a call is late. */
    private static final long MIN_REPEAT_MILLIS = 1_000;

    /** The steps toward a goal. It runs after each change of the members, and when it has asked to be woken. */
    interface Machine {
        /** Takes all steps that are possible now. */
        WaitStatus advance();

        /** Returns whether the machine of a goal of the whole node runs when this topic is closed. */
        default boolean dependsOn(String topic) {
            return true;
        }

        default Map<NodeId, Receipt> receipts() {
            return Map.of();
        }

        /** Returns details of the status, as texts for people. */
        default List<String> notes(WaitStatus status) {
            return List.of();
        }

        /** Returns the topics whose last copy a handover would take away: after a success for lack of a holder. */
        default List<String> lastCopies(WaitStatus status) {
            return List.of();
        }

        /** Returns the time at which the call is late because nothing has happened. */
        default long idleMillis() {
            return TaskScheduler.NEVER;
        }

        /** Whether the machine also runs when a connection opens or closes. */
        default boolean followsConnections() {
            return false;
        }

        /** Begins to ask members at once, if the machine has been relying on the regular exchanges. */
        default void hurry() {}

        /** Stops asking members. */
        default void close() {}
    }

    /** Creates the machine, when the topic is open. */
    @FunctionalInterface
    interface Plan {
        Machine begin(WaitFactory factory, Wait wait, TopicWaits topic);
    }

    private static final Machine TOPIC_NOT_OPEN = () -> WaitStatus.BEHIND;

    final long call;
    final String topic;

    /** Runs the machine at the end of this input. */
    final Runnable wake;

    private final CoreContext context;
    private final WaitFactory factory;
    private final Goal goal;
    private Machine machine = TOPIC_NOT_OPEN;
    private long lateMillis;

    private final TaskScheduler.Task task;

    private Effect.@Nullable Progress lastReport;

    Wait(CoreContext context, TaskScheduler scheduler, WaitFactory factory, long call, Goal goal) {
        this.context = context;
        this.factory = factory;
        this.call = call;
        this.goal = goal;
        this.topic = goal.topic();
        task = scheduler.task(this::run);
        wake = task::runSoon;
        lateMillis = context.nowMillis() + goal.lateAfterMillis();
        wake.run();
    }

    Machine machine() {
        return machine;
    }

    /** Returns the next time at which the call is reported as late. */
    long lateMillis() {
        return lateMillis;
    }

    long now() {
        return context.nowMillis();
    }

    /** Runs the machine at a time, unless it runs before. */
    void wakeAt(long millis) {
        task.runAt(millis < NEVER_LATE ? millis : TaskScheduler.NEVER);
    }

    /** Returns whether a time has come. If it has not, this also has the machine run again by then. */
    boolean isDueElseWakeAt(long millis) {
        if (millis > now()) {
            wakeAt(millis);
        }
        return millis <= now();
    }

    void onTopicClosed(String closed) {
        if (machine.dependsOn(closed)) {
            wake.run();
        }
    }

    @SuppressWarnings("ReferenceEquality") // the marker is recognized by its identity
    private void run() {
        if (machine == TOPIC_NOT_OPEN) {
            machine = factory.of(goal, this).orElse(TOPIC_NOT_OPEN);
        }
        WaitStatus status = machine.advance();
        boolean isLate = isDueElseWakeAt(Math.min(lateMillis, machine.idleMillis()));
        if (isLate) {
            lateMillis = now() + Math.max(MIN_REPEAT_MILLIS, goal.lateAfterMillis());
            wakeAt(lateMillis);
        }
        if (isLate || status.isOutcome() || goal.reportsEachChange()) {
            Effect.Progress report = progress(status, isLate);
            if (isLate || !report.equals(lastReport)) {
                context.add(report);
            }
            lastReport = report;
        }
    }

    Effect.Progress progress(WaitStatus status, boolean isLate) {
        return new Effect.Progress(
                call, status, isLate, machine.receipts(), machine.notes(status), machine.lastCopies(status));
    }

    void close() {
        machine.close();
        task.cancel();
    }
}
