package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Fingerprint;

/**
 * Maintains the {@link Fingerprint} of a replica incrementally. Two nodes compare fingerprints to check cheaply whether
 * they hold the same.
 *
 * <p>A fingerprint consists of two sums of hashes. The <i>digest sum</i> has a hash for each origin with its watermark,
 * the timestamp up to which all of its writes were received. The <i>state sum</i> has a hash for the version of the
 * last write to each key. Callers add a hash when an item appears, and its negation when the item is removed.
 */
final class RunningFingerprint {

    /** False for event topics, whose state sum is always 0, since each node expires events at its own time. */
    private final boolean hasStateSum;

    private long digestSum;
    private long stateSum;

    /** The last result of {@link #get}, which is reused while both sums are unchanged. */
    private Fingerprint cached = Fingerprint.EMPTY;

    private Runnable listener = () -> {};

    /** Whether the listener has run since the last call of {@link #get}. */
    private boolean isListenerNotified;

    RunningFingerprint(boolean hasStateSum) {
        this.hasStateSum = hasStateSum;
    }

    boolean hasStateSum() {
        return hasStateSum;
    }

    /** Sets the listener. It runs at the next change, and then at the first change after each call of {@link #get}. */
    void setListener(Runnable newListener) {
        listener = newListener;
        isListenerNotified = false;
    }

    private void notifyListenerOnce() {
        if (!isListenerNotified) {
            isListenerNotified = true;
            listener.run();
        }
    }

    void addToDigest(long hash) {
        digestSum += hash;
        notifyListenerOnce();
    }

    void addToState(long hash) {
        if (hasStateSum) {
            stateSum += hash;
            notifyListenerOnce();
        }
    }

    long stateSum() {
        return stateSum;
    }

    long digestSum() {
        return digestSum;
    }

    /** Returns the current fingerprint, and lets the listener run again at the next change. */
    Fingerprint get() {
        isListenerNotified = false;
        if (cached.digest() != digestSum || cached.state() != stateSum) {
            cached = new Fingerprint(digestSum, stateSum);
        }
        return cached;
    }
}
