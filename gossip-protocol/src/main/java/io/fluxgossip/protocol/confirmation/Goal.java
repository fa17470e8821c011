package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.WaitStatus;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a call of the node waits for. The core reports {@link Effect.Progress} when the call has an outcome or is late,
 * until the node cancels the call.
 *
 * @param topic the topic, which need not be open yet
 * @param lateAfterMillis the time after which progress is reported as late, and again at that interval
 * @param reportsEachChange whether each change of a receipt is reported as well
 */
public record Goal(String topic, long lateAfterMillis, boolean reportsEachChange, Wait.Plan plan) {

    /** Stands for no time limit. */
    public static final long NEVER_LATE = Wait.NEVER_LATE;

    private Goal(String topic, Wait.Plan plan) {
        this(topic, NEVER_LATE, false, plan);
    }

    /** This node holds a write, or a newer one to its key. */
    public static Goal arrival(String topic, Version version) {
        return new Goal(topic, (factory, wait, open) -> factory.localWrite(wait, open, version));
    }

    /** This node and a quorum of the selected members hold a write or a newer one to its key. Null selects all. */
    public static Goal holders(String topic, Version version, Quorum quorum, @Nullable Set<NodeId> selected) {
        return new Goal(topic, (factory, wait, open) -> factory.writeQuorum(wait, open, version, quorum, selected));
    }

    /** A quorum of the selected members holds the state of this node, or this node holds theirs. Null selects all. */
    public static Goal state(String topic, InquiryDirection direction, Quorum quorum, @Nullable Set<NodeId> selected) {
        return new Goal(topic, (factory, wait, open) -> factory.stateQuorum(wait, open, direction, quorum, selected));
    }

    /**
     * This node holds what a quorum of the selected members has held at some time since {@code sinceMillis}. Null
     * selects all.
     *
     * @param lateMillis the time after which writes that have not arrived are fetched
     */
    public static Goal freshness(
            String topic, Quorum quorum, @Nullable Set<NodeId> selected, long sinceMillis, long lateMillis) {
        return new Goal(
                topic,
                (factory, wait, open) -> factory.freshness(wait, open, quorum, selected, sinceMillis, lateMillis));
    }

    /** This node holds what the other holders hold. They are asked only after {@code askAfterMillis}. */
    public static Goal readiness(String topic, long askAfterMillis) {
        return new Goal(topic, (factory, wait, open) -> factory.readiness(wait, open, askAfterMillis));
    }

    /** This node fetches what some members hold, in any mode. Members that are not alive are not waited for. */
    public static Goal catchUp(String topic, Set<NodeId> members) {
        return new Goal(topic, (factory, wait, open) -> factory.catchUp(wait, open, members));
    }

    /**
     * The members hold one topic, or all for null. It is also late after {@code idleMillis} without progress, unless
     * the last copy of a topic that matters is at stake.
     *
     * @param isOnDemand selects the topics that this node has opened after its start
     */
    public static Goal handover(
            @Nullable String topic, long idleMillis, Predicate<String> matters, Predicate<String> isOnDemand) {
        HandoverTerms terms = new HandoverTerms(topic, idleMillis, matters, isOnDemand, /* stopsWrites= */ true);
        return ofNode((factory, wait, open) -> factory.handover(wait, terms));
    }

    /** The members hold what this node holds now, while writes go on. It is late after a time without progress. */
    public static Goal delivery(long idleMillis) {
        HandoverTerms terms = new HandoverTerms(null, idleMillis, _ -> false, _ -> false, /* stopsWrites= */ false);
        return ofNode((factory, wait, open) -> factory.handover(wait, terms));
    }

    /** This time has passed. */
    public static Goal pause(long millis) {
        return ofNode((factory, wait, open) -> {
            long endMillis = wait.now() + Math.min(millis, NEVER_LATE);
            return () -> wait.isDueElseWakeAt(endMillis) ? WaitStatus.MET : WaitStatus.ASKING;
        });
    }

    /** A goal that concerns no single topic is filed under the built-in one, which is always open. */
    private static Goal ofNode(Wait.Plan plan) {
        return new Goal(Rights.MODES, plan);
    }

    public Goal lateAfter(long millis) {
        return new Goal(topic, Math.min(millis, NEVER_LATE), reportsEachChange, plan);
    }

    public Goal withEachChange() {
        return new Goal(topic, lateAfterMillis, true, plan);
    }
}
