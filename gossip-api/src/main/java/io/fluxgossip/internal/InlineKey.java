package io.fluxgossip.internal;

/** The key in the context of a subscriber that has chosen {@code GossipNode.INLINE}. */
public interface InlineKey {}
