package io.fluxgossip;

import io.fluxgossip.model.NodeId;

/**
 * An event of {@link GossipNode#members()}: a member has joined, changed, failed or left. A slow subscriber misses
 * intermediate events of a member, and gets the latest one.
 */
public sealed interface MemberEvent {

    /** Returns the member to which the event happened. */
    Member member();

    /** The member is up: the first event of each member, also when it returns after it had failed or left. */
    record Joined(Member member) implements MemberEvent {}

    /** The member has changed its tags. */
    record Updated(Member member) implements MemberEvent {}

    /** The member does not answer, and may have failed. It is still in {@link GossipNode#currentMembers()}. */
    record Suspected(Member member) implements MemberEvent {}

    /** The member answers again. */
    record Recovered(Member member) implements MemberEvent {}

    /**
     * The member has not answered for so long that this node considers it down. Its entries stay, except for
     * {@linkplain Put#owned owned} ones.
     */
    record Failed(Member member) implements MemberEvent {}

    /**
     * The member has left the cluster with {@link GossipNode#leave()}. Its entries stay, except for {@linkplain
     * Put#owned owned} ones.
     */
    record Left(Member member) implements MemberEvent {}

    /** The member has been restarted. */
    record Restarted(Member member, NodeId previous) implements MemberEvent {}
}
