package io.fluxgossip;

import io.fluxgossip.model.Version;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * A replicated map of sets, opened by {@link TopicSpec#set}. Elements are sent one by one, so the size of a set does
 * not matter. Returned sets are unmodifiable. A key whose set is empty has no value.
 *
 * <p>Elements are identified by their bytes, apart from the order of sets and maps within JSON. Once their class
 * writes a further property, for a new field or a method such as {@code isLocal()}, {@link #remove} and {@link
 * #contains} miss the stored ones. Prefer ids as elements.
 *
 * <p>Writes fail as those of a {@link Topic} do; nothing was written then.
 */
public interface SetTopic<K, E> extends ReadableTopic<K, Set<E>> {

    /**
     * Adds an element. An existing element is added again, so that it stays if another node removes it concurrently.
     */
    Mono<Version> add(K key, E element);

    /**
     * Removes an element. If another node adds it at the same time, it stays.
     * Before the topic is {@link #ready()}, the call removes what has arrived, waits for 30 s at most, and then
     * removes the rest.
     *
     * @return emits the version of the write; completes empty if this node does not hold the element
     */
    Mono<Version> remove(K key, E element);

    /** Whether the set currently contains the element on this node. Unrelated elements are not decoded. */
    boolean contains(K key, E element);

    /** Returns the current elements on this node; empty if the key is unknown. */
    Set<E> elements(K key);
}
