package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.HashedWrite;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Decides how long one topic keeps its entries, and what it remembers of those that have ended. {@link StateRetention}
 * serves topics of values and merging topics, and {@link EventRetention} event topics. The caller passes all returned
 * updates to {@link OpenTopic#commit}.
 */
sealed interface Retention permits StateRetention, EventRetention {

    /** Schedules the end of new entries. The list is empty if only a watermark has advanced. */
    void onUpdates(List<Update> updates);

    /** Removes entries to make room for those that have just been received. Their removal is already tracked. */
    List<Update> evictFor(List<Update> received);

    /** Handles arrivals and departures, and returns the values that they have hidden or shown. */
    List<Update> onMembersChanged();

    void onModeSwitched(Mode mode);

    /**
     * Called when the wall clock may have been set or corrected. Returns the values whose ends that has moved.
     *
     * @param hasSlept whether the time for lifetimes has just jumped forward
     */
    List<Update> onClockChecked(boolean hasSlept);

    /**
     * Ends the entries whose time has come.
     *
     * @param timerMillis the time for which the timer was set that has fired; 0 if there is none
     */
    List<Update> expireDue(long timerMillis);

    /** Removes the writes of an origin after a watermark. */
    List<Update> rewind(NodeId origin, long watermark);

    /** Drops the values that readers do not see, such as those of absent owners, until there is room. */
    List<Update> dropHiddenUntil(BooleanSupplier hasRoom);

    /** Whether room becomes free by itself. */
    boolean hasExpiringEntries();

    /** See {@link OpenTopic#holds}. */
    boolean holds(HashedWrite write);

    /** Whether a write that is not held has been given up, so that it will not arrive again. */
    boolean hasGivenUp(Version version);

    /** Whether owned values are still to be hidden or shown after a change of the members. */
    boolean isUpdatingOwnedValues();

    /** Returns the members that have returned, and whose owned values stay hidden until {@link #onCaughtUpWith}. */
    default List<NodeId> awaitedOwners() {
        return List.of();
    }

    /** Called when this node holds what a member held after its return, or will not get it. */
    default List<Update> onCaughtUpWith(NodeId owner) {
        return List.of();
    }

    /** Cancels the scheduled work. */
    void close();
}
