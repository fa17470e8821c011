package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.Audits.LostHolder;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a {@link Handover} would lose something by ending now. A topic is <i>at stake</i> if its last copy is
 * on this node, and a member that could take it is silent, full, restarting or its successor.
 *
 * <p>A node that no member answers is usually the end of its cluster. It has something at stake only if the holders
 * have missed writes, or the caller has chosen a time to wait for them.
 */
record Stakes(
        CoreContext context,
        QuorumMembers members,
        ConnectionPool links,
        Topics open,
        KnownCopies copies,
        HandoverTerms terms) {

    /** Time after its failure for which a holder counts as restarting. */
    private static final long RESTART_MILLIS = 60_000;

    /** Time after its failure for which a silent holder that has missed writes is awaited, as it may be cut off. */
    private static final long RETURN_MILLIS = 3_600_000;

    /** Time that a start may take: nodes that start within it start together, and have opened their topics by then. */
    private static final long START_MILLIS = 10_000;

    /** @param latest the transfer of the last writes; null if none has begun */
    boolean isAtStake(OpenTopic topic, @Nullable OutboundCatchUp latest) {
        if (!terms.matters().test(topic.name()) || hasAnotherCopy(topic, latest)) {
            return false;
        }
        boolean hasValues = hasValues(topic, latest);
        if (!hasValues && !topic.lastWrites().hasDeletedLastingValue()) {
            return false;
        }
        if (mayHaveUnknownHolders()) {
            return hasValues;
        }
        List<NodeId> silent = latest == null ? List.of() : LastCopy.of(latest).unconfirmedHolders(latest::holdsValues);
        if (hasValues) {
            return (mayWait() && hasExpectedHolder(topic, silent)) || haveAllMissedWrites(topic, silent);
        }
        // Deletes alone fail the handover only of a node that is on its own.
        boolean isOnItsOwn = !mayWait() || members.present().isEmpty();
        return isOnItsOwn && haveAllMissedWrites(topic, silent);
    }

    private boolean hasAnotherCopy(OpenTopic topic, @Nullable OutboundCatchUp latest) {
        return (topic.isKeptOnDisk() && !mayOthersGoOn(topic))
                || (latest != null && LastCopy.of(latest).isDelivered());
    }

    /** A disk helps only if its node starts again, so it is no copy for members that may go on without it. */
    private boolean mayOthersGoOn(OpenTopic topic) {
        return topic.recipients().all().stream()
                .anyMatch(holder -> !members.isLeaving(holder) && members.lastMessageBeforeItsEndMillis(holder) == 0);
    }

    private boolean mayHaveUnknownHolders() {
        return !members.discovery().hasJoined() || members.discovery().hasUnmetMembers();
    }

    /** Returns whether the cluster goes on without this node, or the caller has chosen a time to wait. */
    private boolean mayWait() {
        return terms.isPatient() || members.present().all().stream().anyMatch(links::isAnswering);
    }

    /** Returns whether a holder is silent or restarting, or a successor may still open the topic. */
    private boolean hasExpectedHolder(OpenTopic topic, List<NodeId> silent) {
        return !silent.isEmpty()
                || lostWithin(topic, RESTART_MILLIS).findAny().isPresent()
                || successorsWithout(topic).findAny().isPresent();
    }

    /**
     * Returns the members that may be meant to replace this node, and have not opened a topic that they may write. If
     * this node has opened the topic at its start, a successor does the same, so only a starting member counts.
     */
    Stream<NodeId> successorsWithout(OpenTopic topic) {
        if (terms.onlyTopic() != null || context.isObserver()) {
            return Stream.empty();
        }
        boolean isOnDemand = terms.isOnDemand().test(topic.name());
        return members.present().all().stream()
                .filter(member -> member.generation() > context.self().generation() + START_MILLIS)
                .filter(member -> members.isStaying(member) && topic.mayWrite(member))
                .filter(topic.holders()::lacks)
                .filter(member -> isOnDemand || isStarting(member));
    }

    /** Returns whether a member is new, and has opened none of the application's topics that this node has. */
    private boolean isStarting(NodeId member) {
        return context.nowMillis() < startEndMillis(member)
                && open.all().stream()
                        .filter(topic -> !topic.name().equals(Rights.MODES)
                                && terms.matters().test(topic.name()))
                        .noneMatch(topic -> topic.holders().holds(member));
    }

    /** Returns the time from which a member no longer counts as starting. */
    long startEndMillis(NodeId member) {
        return members.statusSinceMillis(member) + START_MILLIS;
    }

    /** Returns whether there are silent or failed holders, and none of them has received all writes. */
    private boolean haveAllMissedWrites(OpenTopic topic, List<NodeId> silent) {
        List<NodeId> absent =
                Stream.concat(silent.stream(), failedHolders(topic)).toList();
        return !absent.isEmpty() && absent.stream().noneMatch(member -> copies.hasReceivedAll(member, topic));
    }

    /** An observer hands over only its own writes. */
    private boolean hasValues(OpenTopic topic, @Nullable OutboundCatchUp latest) {
        if (latest != null && !latest.isOutdated()) {
            return latest.values().findAny().isPresent();
        }
        return (topic.hasWritten() || !context.isObserver()) && LastCopy.hasLastingValues(topic);
    }

    /** Returns the names of the holders that have failed or restarted, and that a handover may wait for. */
    Stream<String> awaitedNames(OpenTopic topic) {
        return Stream.concat(lostWithin(topic, RESTART_MILLIS), failedHolders(topic))
                .map(NodeId::name);
    }

    /** A holder that a later node has followed is not expected back, nor is one whose port has long been closed. */
    private Stream<NodeId> failedHolders(OpenTopic topic) {
        return Stream.concat(
                        lostWithin(topic, RESTART_MILLIS),
                        lostWithin(topic, RETURN_MILLIS).filter(members::hasFallenSilent))
                .filter(holder -> members.hasFailed(holder) && !members.hasSuccessor(holder));
    }

    private Stream<NodeId> lostWithin(OpenTopic topic, long millis) {
        return topic.audits()
                .lostHolders()
                .filter(LostHolder::isKnown)
                .filter(lost -> context.nowMillis() - lost.sinceMillis() < millis)
                .map(LostHolder::holder)
                .filter(holder -> !members.hasLeft(holder.name()));
    }
}
