package io.fluxgossip.node.stream;

import io.fluxgossip.node.stream.ChangeFeed.State;
import io.fluxgossip.protocol.table.HashTrie;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/**
 * A subscription to changes by key: first the current entries, then the newest value of each changed key.
 *
 * <p>It keeps the map that it has emitted. Usually it <i>follows</i> the log of the {@link ChangeFeed}, in the order of
 * the changes. If the log does not reach back far enough, it <i>searches</i>: it compares its map with the current one,
 * part by part.
 *
 * <p>Invariant: applying the emitted changes in their order gives exactly the map that it keeps.
 */
public abstract class KeyedSubscription<K extends Comparable<K>, V, T> extends ConflatedSubscription<T> {

    private final ChangeFeed<K, V> feed;

    /** The number of changes that the feed had collected at the subscription. The first element waits for them. */
    private final long since;

    /** The values that the subscriber has received. */
    private HashTrie<K, V> told = HashTrie.empty();

    /** The position in the log; at first one that no log has. */
    private long followed = -1;

    private boolean searching;

    /** The last key that the search has emitted; null at its beginning. */
    private @Nullable K searched;

    private boolean caughtUp;

    /** Settles the starting state of a subscriber of updates only; null afterwards, and for other subscribers. */
    private volatile @Nullable StartingState<K, V> beginning;

    public KeyedSubscription(CoreSubscriber<? super T> subscriber, ChangeFeed<K, V> feed) {
        this(subscriber, feed, null);
    }

    /** @param beginning of a subscriber that receives only changes from now on; null for others */
    public KeyedSubscription(
            CoreSubscriber<? super T> subscriber, ChangeFeed<K, V> feed, @Nullable StartingState<K, V> beginning) {
        super(subscriber, feed.subscribers());
        this.feed = feed;
        this.beginning = beginning;
        if (beginning != null) {
            caughtUp = true;
            feed.begins(beginning);
        }
        this.since = feed.named();
    }

    /** Returns whether the starting state is settled. */
    private boolean hasBegun(State<K, V> now) {
        StartingState<K, V> begins = beginning;
        if (begins == null) {
            return true;
        }
        HashTrie<K, V> known = begins.at(now.newest(), this::wake);
        if (known == null) {
            return false;
        }
        told = known;
        forgetBeginning();
        wake(); // it may have to be completed
        return true;
    }

    private void forgetBeginning() {
        StartingState<K, V> begins = beginning;
        if (begins != null) {
            feed.hasBegun(begins);
            beginning = null;
        }
    }

    /**
     * Creates the event for a key whose value differs from the one that the subscriber received last; null for no
     * event. One of the values may be null: there was none, or there is none.
     */
    public abstract @Nullable T event(K key, @Nullable V before, @Nullable V now);

    /** The event after all that was there at the beginning; null for none. */
    @Nullable
    public T caughtUp() {
        return null;
    }

    /** Number of keys whose last emitted value is stored. */
    public final int remembered() {
        return told.size();
    }

    /** Returns whether its map is that of the feed, and so takes no memory of its own. */
    public final boolean isOnlySharing() {
        State<K, V> now = feed.state();
        return now != null && told.isSameAs(now.newest());
    }

    @Override
    final boolean isUpToDate() {
        State<K, V> now = feed.state();
        return now != null && now.read() >= feed.named() && beginning == null;
    }

    @Override
    final void release() {
        told = HashTrie.empty();
        forgetBeginning();
    }

    /** After the search and the changes since then the subscriber has received everything. */
    @Override
    @Nullable
    public T next() {
        State<K, V> now = feed.state();
        if (now == null || now.read() < since || !hasBegun(now)) {
            return null;
        }
        T event = null;
        while (event == null && (searching || followed < now.changes())) {
            event = searching ? search(now) : follow(now);
        }
        if (event == null) {
            told = now.newest();
        }
        return event;
    }

    private @Nullable T search(State<K, V> now) {
        searched = told.difference(now.newest(), searched);
        if (searched != null) {
            return tell(searched, told.withThatOf(now.newest(), searched));
        }
        searching = false;
        boolean first = !caughtUp;
        caughtUp = true;
        return first ? caughtUp() : null;
    }

    private @Nullable T follow(State<K, V> now) {
        K key = now.log().get(followed);
        if (key == null) {
            searching = true;
            followed = now.changes();
            return null;
        }
        followed++;
        return tell(key, followed < now.changes() ? told.withThatOf(now.newest(), key) : now.newest());
    }

    private @Nullable T tell(K key, HashTrie<K, V> next) {
        V before = told.get(key);
        V now = next.get(key);
        told = next;
        if (before == now) {
            feed.skipped();
            return null;
        }
        return event(key, before, now);
    }
}
