package io.fluxgossip.node.stream;

/** Work that a subscriber needs to be done on a snapshot before it is emitted, and that subscribers share. */
@FunctionalInterface
public interface Preparation {

    Preparation NONE = (_, _) -> true;

    /**
     * Does the work on this thread, unless it is done already. Returns false if another thread is busy with such work,
     * so that this one is free for other subscribers.
     *
     * @param retry runs when that thread has finished
     */
    boolean tryFor(EncodedSnapshot snapshot, Runnable retry);
}
