package io.fluxgossip.simulation;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Events in the order of their times, and of insertion for equal times. Used by one thread. The caller chooses the unit
 * of time.
 */
public final class EventQueue {

    /** Number of children of a node of the heap. They share a cache line, and a flat heap causes few cache misses. */
    private static final int CHILDREN = 4;

    private long[] times = new long[256];
    private long[] sequences = new long[256];
    private @Nullable Runnable[] events = new @Nullable Runnable[256];
    private int size;
    private long nextSequence;

    /** The latest time of an event that was taken out. */
    private long reachedTime = Long.MIN_VALUE;

    /** Scheduled for that time since it was reached. The heap holds those that were scheduled for it before. */
    private final Queue<Runnable> atOnce = new ArrayDeque<>();

    /** Whether nothing is to come. */
    public boolean isEmpty() {
        return size == 0 && atOnce.isEmpty();
    }

    /** When the next event is due; only if there is one. */
    public long nextTime() {
        return isHeapNext() ? times[0] : reachedTime;
    }

    private boolean isHeapNext() {
        return atOnce.isEmpty() || (size > 0 && times[0] <= reachedTime);
    }

    /** Schedules an event, also one whose time is past. */
    public void add(long time, Runnable event) {
        if (time == reachedTime) {
            atOnce.add(event);
            return;
        }
        if (size == times.length) {
            grow();
        }
        int at = size++;
        long sequence = nextSequence++;
        while (at > 0) {
            int parent = (at - 1) / CHILDREN;
            if (isBefore(parent, time, sequence)) {
                break;
            }
            move(parent, at);
            at = parent;
        }
        place(at, time, sequence, event);
    }

    /** Takes the next event out. */
    public Runnable poll() {
        if (!isHeapNext()) {
            return atOnce.remove();
        }
        Runnable first = events[0];
        if (first == null) {
            throw new IllegalStateException("no event is left");
        }
        reachedTime = Math.max(reachedTime, times[0]);
        size--;
        long time = times[size];
        long sequence = sequences[size];
        Runnable last = events[size];
        events[size] = null;
        if (size > 0) {
            sink(time, sequence, last);
        }
        return first;
    }

    private void sink(long time, long sequence, @Nullable Runnable event) {
        int at = 0;
        int child = firstChild(at);
        while (child < size && isBefore(child, time, sequence)) {
            move(child, at);
            at = child;
            child = firstChild(at);
        }
        place(at, time, sequence, event);
    }

    /** The child that is due first; beyond the end if there is none. */
    private int firstChild(int at) {
        int first = CHILDREN * at + 1;
        int end = Math.min(size, first + CHILDREN);
        for (int child = first + 1; child < end; child++) {
            if (isBefore(child, times[first], sequences[first])) {
                first = child;
            }
        }
        return first;
    }

    private boolean isBefore(int at, long time, long sequence) {
        return times[at] < time || (times[at] == time && sequences[at] < sequence);
    }

    private void move(int from, int to) {
        place(to, times[from], sequences[from], events[from]);
    }

    private void place(int at, long time, long sequence, @Nullable Runnable event) {
        times[at] = time;
        sequences[at] = sequence;
        events[at] = event;
    }

    private void grow() {
        times = Arrays.copyOf(times, 2 * size);
        sequences = Arrays.copyOf(sequences, 2 * size);
        events = Arrays.copyOf(events, 2 * size);
    }
}
