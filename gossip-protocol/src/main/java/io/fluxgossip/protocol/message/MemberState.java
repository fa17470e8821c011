package io.fluxgossip.protocol.message;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Names;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A report about one member, as the membership protocol spreads it. Any node may report that a member is suspected or
 * has failed. Only the member itself increases its incarnation, and so overrides what others have reported (as in
 * SWIM).
 *
 * <p>Of two reports about the same name, a node keeps the one that {@linkplain #supersedes supersedes} the other.
 *
 * @param member the run of the node that the report is about
 * @param incarnation a counter, 0 or more, that the member increases to refute a report about itself, and when its
 *     tags, address or phase change
 * @param state the reported status
 * @param by the node that has made the report
 * @param address where the member can be reached, as {@code host:port}, at most {@value #MAX_ADDRESS_BYTES} bytes of
 *     UTF-8; empty if it accepts no connections
 * @param tags the metadata that the member publishes about itself, at most {@value #MAX_TAG_BYTES} bytes of UTF-8 in
 *     all
 * @param phase whether the member is joining, has joined, or is leaving
 * @param capabilities {@link #REQUIRED}, and the further bits that apply to this run of the member
 */
public record MemberState(
        NodeId member,
        long incarnation,
        MemberStatus state,
        NodeId by,
        String address,
        Map<String, String> tags,
        Phase phase,
        long capabilities) {

    /** The stage of a member's lifecycle, as the member itself announces it. */
    public enum Phase {
        /** The member belongs to the cluster, and is not leaving. One that has left in it has not handed over. */
        JOINED,
        /** The member has not found a cluster yet, so its entries are no evidence of what the cluster holds. */
        JOINING,
        /** The member is handing over its entries before it leaves. Entries that only it receives may be lost. */
        LEAVING
    }

    /** The longest address, in bytes of UTF-8: a DNS name of 253, a colon and a port. */
    public static final int MAX_ADDRESS_BYTES = 259;

    /** Maximum size of all keys and values of the tags together, in bytes of UTF-8. */
    public static final int MAX_TAG_BYTES = 1_024;

    /** The tag that marks an observer. */
    public static final String OBSERVER_TAG = "$observer";

    /** The tag whose value is the zone of a member. */
    public static final String ZONE_TAG = "$zone";

    /** The parts of the protocol that each member has to announce. A node refuses a peer that lacks one. */
    public static final long REQUIRED = 0xFF;

    /** Set by a new node in its own state within one message, whose size of the cluster may be too small. */
    public static final long STILL_COUNTING = 1 << 8;

    /** The member has rights, and keeps connections to a few members that may write a topic. */
    public static final long FOLLOWS_WRITERS = 1 << 9;

    /** The highest plausible generation or incarnation. Up to it, their sum leaves room for a refutation. */
    private static final long MAX_REFUTABLE = 1L << 61;

    public MemberState {
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(by, "by");
        Objects.requireNonNull(phase, "phase");
        tags = tags.isEmpty() ? Collections.emptyMap() : Collections.unmodifiableMap(new TreeMap<>(tags));
        if (incarnation < 0) {
            throw new IllegalArgumentException("an incarnation must be 0 or more, was " + incarnation);
        }
        if (Names.bytes(address) > MAX_ADDRESS_BYTES) {
            throw new IllegalArgumentException("the address of " + member + " has " + Names.bytes(address)
                    + " bytes of UTF-8, limit " + MAX_ADDRESS_BYTES);
        }
        int bytes = 0;
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            bytes += Names.bytes(tag.getKey()) + Names.bytes(tag.getValue());
        }
        if (bytes > MAX_TAG_BYTES) {
            throw new IllegalArgumentException(
                    "the tags of " + member + " have " + bytes + " bytes of UTF-8, limit " + MAX_TAG_BYTES);
        }
    }

    /** Creates the state of a member in the phase {@link Phase#JOINED}. */
    public MemberState(
            NodeId member, long incarnation, MemberStatus state, NodeId by, String address, Map<String, String> tags) {
        this(member, incarnation, state, by, address, tags, Phase.JOINED, REQUIRED);
    }

    /** Returns the initial state of a node that belongs to a cluster from its start. */
    public static MemberState of(NodeId self, String address, Map<String, String> tags) {
        return new MemberState(self, 0, MemberStatus.ALIVE, self, address, tags);
    }

    /** Returns the initial state of a node that has yet to find a cluster. */
    public static MemberState joining(NodeId self, String address, Map<String, String> tags) {
        return new MemberState(self, 0, MemberStatus.ALIVE, self, address, tags, Phase.JOINING, REQUIRED);
    }

    /** Returns the state with which the member announces another phase. It has the next incarnation. */
    public MemberState in(Phase next) {
        return new MemberState(member, nextIncarnation(incarnation), state, by, address, tags, next, capabilities);
    }

    /** Whether the node is an observer, which members neither count nor wait for. */
    public boolean isObserver() {
        return tags.containsKey(OBSERVER_TAG);
    }

    /** Returns the zone of the member; empty if it has none. */
    public String zone() {
        return tags.getOrDefault(ZONE_TAG, "");
    }

    /** Whether the member has not found its cluster yet. */
    public boolean isJoining() {
        return phase == Phase.JOINING;
    }

    /** Returns this state with further capabilities. */
    public MemberState announcing(long bits) {
        return new MemberState(member, incarnation, state, by, address, tags, phase, capabilities | bits);
    }

    /** Whether all of these capabilities are set. */
    public boolean announces(long bits) {
        return (capabilities & bits) == bits;
    }

    /** Returns the state with which {@code reporter} reports another status of this member, in the same incarnation. */
    public MemberState as(MemberStatus status, NodeId reporter) {
        return new MemberState(member, incarnation, status, reporter, address, tags, phase, capabilities);
    }

    /**
     * Returns the state with which the member declares itself alive, with an incarnation high enough to supersede
     * {@code other}. That may be a report about this run, or about another run with the same name.
     */
    public MemberState refuting(MemberState other) {
        long refuted = Math.max(incarnation, other.rank() - member.generation());
        return new MemberState(
                member, nextIncarnation(refuted), MemberStatus.ALIVE, member, address, tags, phase, capabilities);
    }

    /** Returns the state with which the member announces another address. It has the next incarnation. */
    public MemberState at(String newAddress) {
        return new MemberState(member, nextIncarnation(incarnation), state, by, newAddress, tags, phase, capabilities);
    }

    /** Returns the state with which the member announces other tags. It has the next incarnation. */
    public MemberState tagged(Map<String, String> newTags) {
        return new MemberState(member, nextIncarnation(incarnation), state, by, address, newTags, phase, capabilities);
    }

    /** Adds 1 without overflow, since a peer may have reported {@link Long#MAX_VALUE}. */
    private static long nextIncarnation(long incarnation) {
        return Math.min(incarnation, Long.MAX_VALUE - 1) + 1;
    }

    /** Whether the member is considered up: it is alive or suspected. */
    public boolean isPresent() {
        return state == MemberStatus.ALIVE || state == MemberStatus.SUSPECTED;
    }

    /**
     * Returns the primary order of the reports about one name. A generation is a start time, so a node that restarts
     * after its clock was set back has a lower generation than its previous run. Because the incarnation is added, the
     * new run can still supersede the previous one.
     */
    private long rank() {
        return member.generation() + incarnation;
    }

    /** Whether generation and incarnation are low enough for the member to supersede this report if it is false. */
    public boolean canBeRefuted() {
        return member.generation() <= MAX_REFUTABLE && incarnation <= MAX_REFUTABLE;
    }

    /**
     * Whether this report replaces {@code known}, a report about the same name. The higher sum of generation and
     * incarnation wins, then the higher generation, then the later status in the order alive, suspected, failed, left.
     */
    public boolean supersedes(MemberState known) {
        if (rank() != known.rank()) {
            return rank() > known.rank();
        }
        return member.equals(known.member)
                ? state.compareTo(known.state) > 0
                : member.generation() > known.member.generation();
    }
}
