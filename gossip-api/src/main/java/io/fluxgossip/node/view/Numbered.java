package io.fluxgossip.node.view;

/** A state of a topic, with a number that is higher than those of earlier states. */
public record Numbered<T>(long number, T state) {}
