package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.membership.HashRings;
import io.fluxgossip.protocol.membership.Peers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about the members that have one topic open, its <i>holders</i>. Pushes, exchanges, readiness,
 * handovers and confirmations all take their partners from here.
 *
 * <p>Each member is known to hold the topic, known to lack it, or unknown. Only its own word moves it out of the last
 * group, so an unknown member is treated like a holder. A member that has said that it lacks a topic takes that back
 * when it opens it: see {@link NotOpenReplies}.
 *
 * <p>If the answers so far suggest that the holders are <i>few</i>, all unknown members are asked. Otherwise that would
 * cost each of many nodes a message to each other one, and change no partner. A member is also asked if it is
 * <i>doubted</i>: what one of the two nodes knows of the other may be outdated.
 */
public final class Holders {

    /** Holders are few only if at least one in so many known members lacks the topic. */
    private static final int MIN_LACKING_DIVISOR = 4;

    /** Number of {@link #partners}. */
    private static final int PARTNERS = 4;

    private static final int MAX_DEPARTED = 256;

    private final NodeId self;
    private final Peers peers;
    private final boolean isOpenToAll;
    private final Predicate<NodeId> mayRead;
    private final int maxFew;
    private final Peers recipients;

    /** The members and observers in ascending order. Each of the following sets has a bit for each of them. */
    private List<NodeId> nodes = List.of();

    private BitSet holding = new BitSet(0);
    private BitSet lacking = new BitSet(0);
    private BitSet doubted = new BitSet(0);

    /** The names of the latest members that lacked the topic when they departed. */
    private final Set<String> departedWithout = Collections.newSetFromMap(new RecentMap<>(MAX_DEPARTED));

    /** Null if they must be computed again. */
    private @Nullable List<NodeId> partners;

    Holders(CoreContext context, Peers peers, Predicate<NodeId> mayRead) {
        this.self = context.self();
        this.peers = peers;
        this.isOpenToAll = context.config().isOpenToAll();
        this.mayRead = isOpenToAll ? any -> true : mayRead;
        this.maxFew = (int) Math.min(
                Integer.MAX_VALUE,
                Math.max(Dissemination.Auto.SMALL, 2L * context.config().maxLinks()));
        this.recipients = new Peers(self);
        onMembersChanged();
    }

    // Questions

    /** Returns the members that receive updates: all that are not known to lack the topic, without observers. */
    public Peers recipients() {
        return recipients;
    }

    /** Returns the observers that are not known to lack the topic. */
    public List<NodeId> observers() {
        List<NodeId> all = peers.observers();
        return all.isEmpty()
                ? all
                : all.stream().filter(observer -> !lacks(observer)).toList();
    }

    public boolean holds(NodeId node) {
        return has(holding, node);
    }

    /** Returns whether a node has said that it does not have the topic open, or may not read it. */
    public boolean lacks(NodeId node) {
        return has(lacking, node);
    }

    /** Called before {@link #onMembersChanged} forgets what a member has said. */
    void onDeparted(NodeId member) {
        if (mayHold(member)) {
            departedWithout.remove(member.name());
        } else {
            departedWithout.add(member.name());
        }
    }

    /** Returns whether the member with this name lacked the topic when it last departed. */
    public boolean hasDepartedWithout(String member) {
        return departedWithout.contains(member);
    }

    /** Returns whether a member holds the topic, or is unknown or doubted. */
    public boolean mayHold(NodeId member) {
        return !lacks(member) || isDoubted(member);
    }

    /** Returns whether a member is worth a connection: it holds the topic, or is unknown while most members do. */
    public boolean isExpectedToHold(NodeId member) {
        return areFew() ? holds(member) : !lacks(member);
    }

    public boolean isDoubted(NodeId node) {
        return has(doubted, node);
    }

    /** Returns whether any member or observer lacks the topic. */
    public boolean isLackedByAny() {
        return !lacking.isEmpty();
    }

    public boolean areFew() {
        int lackingMembers = lackingMemberCount();
        int holders = holding.cardinality();
        return lackingMembers > 0
                && holders <= maxFew
                && MIN_LACKING_DIVISOR * lackingMembers >= holders + lackingMembers;
    }

    private int lackingMemberCount() {
        return peers.withoutObservers().size() - recipients.size();
    }

    /** Returns whether a node is to be asked whether it holds the topic. */
    public boolean needsQuestion(NodeId node) {
        return isDoubted(node) || (areFew() && recipients.contains(node) && !holds(node));
    }

    /** Returns the nodes for which {@link #needsQuestion} is true. */
    public List<NodeId> toAsk() {
        BitSet open = new BitSet();
        if (areFew()) {
            open.set(0, nodes.size());
            open.andNot(holding);
            open.andNot(lacking);
            peers.observers().forEach(observer -> open.clear(indexOf(observer)));
        }
        open.or(doubted);
        return open.stream().mapToObj(nodes::get).toList();
    }

    /** Returns the number of nodes that have not said whether they hold the topic. */
    public int unknownCount() {
        return nodes.size() - holding.cardinality() - lacking.cardinality();
    }

    /**
     * Returns this node's neighbours on {@link HashRings} of the holders, which connect all of them. If all members
     * hold the topic, these are some of its neighbours in the cluster.
     */
    public List<NodeId> partners() {
        if (partners == null) {
            partners = HashRings.neighbours(
                    self,
                    areFew() ? recipients.all().stream().filter(this::holds).toList() : recipients.all(),
                    PARTNERS);
        }
        return partners;
    }

    private int indexOf(NodeId node) {
        return Collections.binarySearch(nodes, node);
    }

    private boolean has(BitSet set, NodeId node) {
        int index = set.isEmpty() ? -1 : indexOf(node);
        return index >= 0 && set.get(index);
    }

    // Changes

    /** Records the word of a node, and returns whether it was news. It is ignored unless the node is present. */
    boolean set(NodeId node, boolean isHolder) {
        int index = indexOf(node);
        if (index < 0 || ((isHolder ? holding : lacking).get(index) && !doubted.get(index))) {
            return false;
        }
        boolean wasRecipient = !lacking.get(index);
        holding.set(index, isHolder);
        lacking.set(index, !isHolder);
        doubted.clear(index);
        partners = null;
        if (wasRecipient != isHolder) {
            updateRecipients();
        }
        return true;
    }

    /** Has a node asked again. It keeps its role until it has answered. */
    public void doubt(NodeId node) {
        int index = indexOf(node);
        if (index >= 0 && mayRead.test(node)) {
            doubted.set(index);
        }
    }

    /**
     * Forgets the nodes that have departed. Those that have arrived are unknown, unless they may not read the topic.
     */
    void onMembersChanged() {
        List<NodeId> before = nodes;
        nodes = peers.all();
        // A simulation gives each of up to 100,000 nodes all members at once, so they must not be visited without need.
        boolean areAllUnknown = isOpenToAll && holding.isEmpty() && lacking.isEmpty() && doubted.isEmpty();
        if (!areAllUnknown) {
            carryOver(before);
        }
        partners = null;
        updateRecipients();
    }

    /** Moves what is known about each node from its index in the earlier list to its present one. */
    private void carryOver(List<NodeId> before) {
        BitSet newHolding = new BitSet(0);
        BitSet newLacking = new BitSet(0);
        BitSet newDoubted = new BitSet(0);
        int old = 0;
        for (int index = 0; index < nodes.size(); index++) {
            NodeId node = nodes.get(index);
            while (old < before.size()
                    && !before.get(old).equals(node)
                    && before.get(old).compareTo(node) < 0) {
                old++;
            }
            if (old < before.size() && before.get(old).equals(node)) {
                newHolding.set(index, holding.get(old));
                newLacking.set(index, lacking.get(old));
                newDoubted.set(index, doubted.get(old));
                old++;
            } else {
                newLacking.set(index, !mayRead.test(node));
            }
        }
        holding = newHolding;
        lacking = newLacking;
        doubted = newDoubted;
    }

    private void updateRecipients() {
        if (lacking.isEmpty()) {
            recipients.setTo(peers.withoutObservers().all());
            return;
        }
        List<NodeId> members = new ArrayList<>(nodes.size() - lacking.cardinality());
        for (int index = lacking.nextClearBit(0); index < nodes.size(); index = lacking.nextClearBit(index + 1)) {
            members.add(nodes.get(index));
        }
        members.removeAll(peers.observers());
        recipients.setTo(members);
    }
}
