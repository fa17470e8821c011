package io.fluxgossip;

import io.fluxgossip.model.Version;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A replicated map that keeps all concurrent values of a key, opened by {@link TopicSpec#siblings}. Most keys have one
 * value; a key has several when nodes have written it without having received the value of the other. They are in the
 * same order everywhere.
 *
 * <p>Writes fail as those of a {@link Topic} do; nothing was written then.
 */
public interface SiblingsTopic<K, V> extends ReadableTopic<K, List<V>> {

    /** Writes a value that takes the place of all that this node holds of the key. */
    Mono<Version> put(K key, V value);

    /**
     * Applies a function to all values of a key, and replaces them by the result. If the key is written on this node in
     * between, the function is called again, so it has seen every value that it replaces.
     *
     * @param change receives an empty list if there is no value, and returns null to remove the key. May be called
     *     several times, on the thread that subscribes or on one of the node
     * @return emits the version of the write; completes empty if there was no value and the function returned none. If
     *     it returns the only value unchanged, nothing is written, and the version is that of the value
     */
    Mono<Version> update(K key, Function<List<V>, @Nullable V> change);

    /**
     * Removes the values that this node holds.
     * Before the topic is {@link #ready()}, the call removes what has arrived, waits for 30 s at most, and then
     * removes the rest.
     *
     * @return completes without a version if there is none
     */
    Mono<Version> remove(K key);
}
