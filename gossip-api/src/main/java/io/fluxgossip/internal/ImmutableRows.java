package io.fluxgossip.internal;

/** Marks a map that a {@code Diff} need not copy. It never changes, and a copy would decode all of its values. */
public interface ImmutableRows {}
