package io.fluxgossip.node.loop;

import io.fluxgossip.model.OverloadedException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/**
 * Limits waiting calls to 65,536, and their memory to a sixteenth of the heap. Beyond that a caller waits for
 * room, or fails if its thread must not block.
 */
public final class WaitingCalls {

    private static final int PLACES = 65_536;

    /** A call takes one place, and one more for each time that it has this many bytes. */
    private static final long BYTES_PER_PLACE = Math.max(1, Runtime.getRuntime().maxMemory() / 16 / PLACES);

    /** Heap that the objects of a waiting call take, beside its key and value. */
    private static final int CALL_BYTES = 768;

    /** A blocked caller waits for this many further places, so that it is not woken for each single call. */
    private static final int SPARE_PLACES = 256;

    private final Semaphore room = new Semaphore(PLACES);

    /** Returns the places that a call with so many bytes takes. The largest call still finds room. */
    public static int placesFor(long bytes) {
        return (int) Math.min(PLACES / 2, 1 + (CALL_BYTES + bytes) / BYTES_PER_PLACE);
    }

    /** Takes places; returns false if there are none and the caller cannot wait. */
    public boolean enter(int places, boolean mayBlock) {
        return room.tryAcquire(places) || (mayBlock && awaitRoom(places));
    }

    private boolean awaitRoom(int places) {
        try {
            room.acquire(places + SPARE_PLACES);
            room.release(SPARE_PLACES);
            return true;
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public void leave(int places) {
        room.release(places);
    }

    /** Takes places for a call to a topic, from its subscription to its end. */
    public <T> Mono<T> during(Mono<T> call, int places, BooleanSupplier mayBlock, String topic) {
        return Mono.using(
                () -> {
                    if (!enter(places, mayBlock.getAsBoolean())) {
                        throw refusal("topic '" + topic + "'");
                    }
                    return places;
                },
                taken -> call,
                this::leave);
    }

    /** Returns the error for a call without room. */
    public static OverloadedException refusal(String subject) {
        return new OverloadedException(subject + " is overloaded: " + PLACES + " calls or "
                + ((PLACES * BYTES_PER_PLACE) >> 20) + " MiB are waiting, and this call cannot wait. It had no effect."
                + " Use putAll or publishAll, which write as fast as the node can, or wait for earlier calls");
    }
}
