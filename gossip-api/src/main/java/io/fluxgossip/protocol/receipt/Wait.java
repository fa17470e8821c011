package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.WaitStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One call of the node. It runs the {@link Machine} of its {@link Goal} after each event, and reports the progress. */
final class Wait {

    /** Shortest time between two reports that a call is late. */
    private static final long MIN_REPEAT_MILLIS = 1_000;

    /** The steps toward a goal. It runs after each change of the members, and when it has asked to be woken. */
    interface Machine {
        /** Takes all steps that are possible now. */
        WaitStatus advance();

        default Map<NodeId, Receipt> receipts() {
            return Map.of();
        }

        /** Returns details of the status, as texts for people. */
        default List<String> notes(WaitStatus status) {
            return List.of();
        }

        /** Returns the time at which the call is late because nothing has happened. */
        default long idleMillis() {
            return Agenda.NEVER;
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

    private static final Machine TOPIC_NOT_OPEN = () -> WaitStatus.BEHIND;

    final Confirmations parts;
    final long call;
    final Goal goal;

    /** Runs the machine at the end of this input. */
    final Runnable wake;

    Machine machine = TOPIC_NOT_OPEN;
    long lateMillis;

    private final Agenda.Task task;

    private Effect.@Nullable Progress lastReport;

    Wait(Confirmations parts, long call, Goal goal) {
        this.parts = parts;
        this.call = call;
        this.goal = goal;
        task = parts.agenda.task(this::run);
        wake = task::runSoon;
        lateMillis = parts.context.nowMillis() + goal.lateAfterMillis();
        wake.run();
    }

    long now() {
        return parts.context.nowMillis();
    }

    /** Runs the machine at a time, unless it runs before. */
    void wakeAt(long millis) {
        task.runAt(millis < Goal.NEVER_LATE ? millis : Agenda.NEVER);
    }

    /** Returns whether a time has come, and otherwise runs the machine again by then. */
    boolean isDue(long millis) {
        if (millis > now()) {
            wakeAt(millis);
        }
        return millis <= now();
    }

    private void run() {
        if (machine == TOPIC_NOT_OPEN && parts.topics.contains(goal.topic())) {
            machine = goal.plan().begin(this, parts.waitsOf(parts.topics.get(goal.topic())));
        }
        WaitStatus status = machine.advance();
        boolean isLate = isDue(Math.min(lateMillis, machine.idleMillis()));
        if (isLate) {
            lateMillis = now() + Math.max(MIN_REPEAT_MILLIS, goal.lateAfterMillis());
            wakeAt(lateMillis);
        }
        if (isLate || status.isOutcome() || goal.reportsEachChange()) {
            Effect.Progress report =
                    new Effect.Progress(call, status, isLate, machine.receipts(), machine.notes(status));
            if (isLate || !report.equals(lastReport)) {
                parts.context.add(report);
            }
            lastReport = report;
        }
    }

    void close() {
        machine.close();
        task.cancel();
    }
}
