package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.WaitStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One call of the node. It runs the {@link Machine} of its goal after each event, and reports the progress. */
final class Wait {

    /** Stands for no time limit. */
    static final long NEVER_LATE = Long.MAX_VALUE / 2;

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

    /** Creates the machine, when the topic is open. */
    @FunctionalInterface
    interface Plan {
        Machine begin(Wait wait, TopicWaits topic);
    }

    private static final Machine TOPIC_NOT_OPEN = () -> WaitStatus.BEHIND;

    final ReceiptParts parts;
    final long call;
    final String topic;

    /** Runs the machine at the end of this input. */
    final Runnable wake;

    private final long lateAfterMillis;
    private final boolean reportsEachChange;
    private final Plan plan;
    private Machine machine = TOPIC_NOT_OPEN;
    private long lateMillis;

    private final Agenda.Task task;

    private Effect.@Nullable Progress lastReport;

    Wait(ReceiptParts parts, long call, String topic, long lateAfterMillis, boolean reportsEachChange, Plan plan) {
        this.parts = parts;
        this.call = call;
        this.topic = topic;
        this.lateAfterMillis = lateAfterMillis;
        this.reportsEachChange = reportsEachChange;
        this.plan = plan;
        task = parts.agenda.task(this::run);
        wake = task::runSoon;
        lateMillis = parts.context.nowMillis() + lateAfterMillis;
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
        return parts.context.nowMillis();
    }

    /** Runs the machine at a time, unless it runs before. */
    void wakeAt(long millis) {
        task.runAt(millis < NEVER_LATE ? millis : Agenda.NEVER);
    }

    /** Returns whether a time has come, and otherwise runs the machine again by then. */
    boolean isDue(long millis) {
        if (millis > now()) {
            wakeAt(millis);
        }
        return millis <= now();
    }

    private void run() {
        if (machine == TOPIC_NOT_OPEN && parts.topics.contains(topic)) {
            machine = plan.begin(this, parts.waitsOf(parts.topics.get(topic)));
        }
        WaitStatus status = machine.advance();
        boolean isLate = isDue(Math.min(lateMillis, machine.idleMillis()));
        if (isLate) {
            lateMillis = now() + Math.max(MIN_REPEAT_MILLIS, lateAfterMillis);
            wakeAt(lateMillis);
        }
        if (isLate || status.isOutcome() || reportsEachChange) {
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
