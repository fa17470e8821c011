package io.fluxgossip;

import io.fluxgossip.model.Version;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A replicated map whose concurrent values are merged by a function of the application, opened by {@link
 * TopicSpec#merging}.
 *
 * <p>Writes fail as those of a {@link Topic} do; nothing was written then.
 */
public interface MergingTopic<K, V> extends ReadableTopic<K, V> {

    /**
     * Merges a value with the current one by the function of the topic. If the topic is {@code owned()} or {@code
     * expiring}, only this node's own value is changed, so that the values of each node end by themselves.
     */
    Mono<Version> merge(K key, V value);

    /** Writes a value that replaces what this node holds. Concurrent values of other nodes are merged with it. */
    Mono<Version> put(K key, V value);

    /**
     * Applies a function to the value, and writes the result. If the key has changed on this node meanwhile, the
     * function is called again.
     *
     * @param change receives null if there is no value, and returns null to remove it. May be called several times, on
     *     the thread that subscribes or on one of the node
     * @return emits the version of the write; completes empty if there was no value and the function returned none. If
     *     it returns the only value unchanged, nothing is written, and the version is that of the value
     */
    Mono<Version> update(K key, Function<@Nullable V, @Nullable V> change);

    /**
     * Removes the value that this node holds. Concurrent values of other nodes stay.
     * Before the topic is {@link #ready()}, the call removes what has arrived, waits for 30 s at most, and then
     * removes the rest.
     *
     * @return emits the version of the write; completes empty if there is no value
     */
    Mono<Version> remove(K key);
}
