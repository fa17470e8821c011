package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.membership.Discovery;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Decides for a {@link Handover} whether this node has the last copy of a topic, and what would be lost with it. The
 * copy is <i>replaced</i> when a keeper that stays has confirmed it. A <i>keeper</i> is a holder that can pass entries
 * on as well as this node. <i>Lasting</i> values are those of the application that are neither events nor bound to an
 * owner.
 */
record LastCopy(OpenTopic topic, OutboundCatchUp catchUp, QuorumMembers members) {

    static LastCopy of(OutboundCatchUp catchUp) {
        return new LastCopy(catchUp.topic, catchUp, catchUp.quorumMembers);
    }

    /** Returns whether a silent or unmet member may take lasting values that would be lost. */
    boolean risksValues() {
        if (isReplaced(catchUp::holdsValues)) {
            return false;
        }
        return (!unconfirmedHolders(catchUp::holdsValues).isEmpty()
                        || members.discovery().hasUnmetMembers())
                && catchUp.values().findAny().isPresent();
    }

    /** Returns whether a keeper that stays has received all writes, even if their keys are still being compared. */
    boolean isDelivered() {
        return !catchUp.isOutdated()
                && isReplaced(member -> catchUp.holdsValues(member) || catchUp.hasReceivedAll(member));
    }

    /**
     * A suspected writer is not awaited for its own deletes and events, unless another holder may need them. One that
     * is alive has to confirm, since it may have restarted or reopened the topic.
     */
    private boolean isLeftTo(NodeId writer, List<NodeId> unconfirmed) {
        return unconfirmed.contains(writer)
                && !members.isAlive(writer)
                && unconfirmed.stream()
                        .noneMatch(other ->
                                !other.equals(writer) && topic.holders().holds(other));
    }

    /** Returns whether no keeper has confirmed the deletes, although a silent, unmet or failed one may exist. */
    boolean leavesDeletes() {
        return topic.lastWrites().hasDeletedLastingValue()
                && !isReplaced(catchUp::isDone)
                && (!unconfirmedHolders(catchUp::isDone).isEmpty()
                        || members.discovery().unknownCount() > 0
                        || topic.audits().lostHolders().findAny().isPresent());
    }

    /** Returns whether a silent or unmet member may take deletes or own events, or the writes of a closing topic. */
    boolean isWorthLingering(boolean isTopicClosing) {
        Discovery discovery = members.discovery();
        boolean keepsEvents = topic.hasWritten()
                && topic.replica().holdsEvents()
                && topic.replica().size() > 0;
        if ((keepsEvents || topic.lastWrites().hasDeletedLastingValue()) && !isReplaced(catchUp::isDone)) {
            List<NodeId> holders = unconfirmedHolders(catchUp::isDone);
            return (discovery.isDiscovering() || !holders.isEmpty())
                    && catchUp.origins().anyMatch(origin -> !isLeftTo(origin.life(), holders));
        }
        // A node does not announce that it closes a topic, so other new nodes may be doing the same.
        return isTopicClosing
                && topic.hasWritten()
                && discovery.isDiscovering()
                && keepers().noneMatch(discovery::isFirstEstablishedReporter);
    }

    boolean isReplaced(Predicate<NodeId> hasConfirmed) {
        return keepers().anyMatch(member -> hasConfirmed.test(member) && members.isStaying(member));
    }

    /** Readers count only until some holder has confirmed. */
    List<NodeId> unconfirmedHolders(Predicate<NodeId> hasConfirmed) {
        return (catchUp.holders().anyMatch(hasConfirmed) ? keepers() : catchUp.holders())
                .filter(member -> !hasConfirmed.test(member) && !members.isLeaving(member))
                .toList();
    }

    /** Returns whether lasting values leave the cluster with this node, because no keeper stays. */
    static boolean isLost(OpenTopic topic, Stream<NodeId> holders, QuorumMembers members) {
        return holders.filter(member -> canKeep(member, topic)).allMatch(members::isLeaving) && hasLastingValues(topic);
    }

    private Stream<NodeId> keepers() {
        return catchUp.holders().filter(member -> canKeep(member, topic));
    }

    /** A reader cannot replace a writer. */
    static boolean canKeep(NodeId member, OpenTopic topic) {
        return topic.mayWrite(member) || !topic.readers().isSelfLikelyWriter();
    }

    static boolean hasLastingValues(OpenTopic topic) {
        return lastingValues(topic).findAny().isPresent();
    }

    static Stream<Entry> lastingValues(OpenTopic topic) {
        return topic.isBuiltIn() || topic.replica().holdsEvents()
                ? Stream.empty()
                : StreamSupport.stream(topic.replica().liveEntries().spliterator(), false)
                        .filter(entry -> !entry.isOwned());
    }
}
