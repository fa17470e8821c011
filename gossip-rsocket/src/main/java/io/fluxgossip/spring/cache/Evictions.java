package io.fluxgossip.spring.cache;

import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.WriteRefusedException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Sends the evictions of this instance to all others, in a topic with an entry for each name.
 *
 * <p>If two instances evict the same entry at the same time, the topic keeps one of the writes. So each value contains
 * the number of the last eviction of every instance, and an instance that misses its own writes it again. Instances of
 * c2d4ab5 write an empty value.
 */
final class Evictions {

    /** With more names in the topic, an eviction is written as one that clears its whole cache. */
    private static final int MAX_NAMED_EVICTIONS = Limits.DEFAULT.maxKeys() / 2;

    private static final Logger LOG = Loggers.getLogger(Evictions.class);

    private final Topic<String, String> topic;
    private final Collection<String> caches;
    private final String self = Long.toHexString(new SplittableRandom().nextLong());

    /** What this instance has evicted, by name. */
    private final Map<String, Known> own = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Known> eldest) {
            return size() > Limits.DEFAULT.maxKeys();
        }
    };

    private long number;

    /**
     * What is known of a name.
     *
     * @param own number of the last eviction by this instance
     * @param others those of others that have been carried out here
     */
    private record Known(long own, Map<String, Long> others) {}

    /** @param caches names of the caches that exist, at any time */
    Evictions(Topic<String, String> topic, Collection<String> caches) {
        this.topic = topic;
        this.caches = caches;
    }

    void tell(CachedName name) {
        if (topic.size() >= MAX_NAMED_EVICTIONS) {
            caches.stream().filter(cache -> !topic.containsKey(cache)).forEach(this::clear);
        }
        String text = name.toString();
        String value;
        synchronized (own) {
            Known before = own.remove(text);
            number++;
            own.put(text, new Known(number, before == null ? Map.of() : before.others));
            value = with(number, topic.get(text));
        }
        // If the topic is full, the entry that clears the cache can still be written: it was made while there was room.
        topic.put(text, value, Put.expiring(GossipCacheManager.NEWS))
                .onErrorResume(WriteRefusedException.class, full -> topic.put(name.cache(), ""))
                .onErrorComplete(NodeClosedException.class)
                .subscribe(
                        told -> {},
                        failure ->
                                LOG.warn("an eviction could not be sent to the other nodes: {}", failure.toString()));
    }

    private void clear(String cache) {
        topic.put(cache, "").onErrorComplete().subscribe();
    }

    /** The same numbers, with the last one of this instance. */
    private String with(long last, @Nullable String value) {
        Map<String, Long> numbers = numbers(value == null ? "" : value);
        numbers.put(self, last);
        return numbers.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(" "));
    }

    private static Map<String, Long> numbers(String value) {
        Map<String, Long> numbers = new TreeMap<>();
        for (String part : value.split(" ", -1)) {
            int colon = part.indexOf(':');
            if (colon > 0) {
                numbers.put(part.substring(0, colon), Long.parseLong(part.substring(colon + 1)));
            }
        }
        return numbers;
    }

    /**
     * The topic has changed.
     *
     * @param isOwn whether this instance has written that
     * @return whether an eviction by another instance has arrived
     */
    boolean arrived(String name, String value, boolean isOwn) {
        Map<String, Long> others = numbers(value);
        Long mine = others.remove(self);
        boolean isLost;
        boolean isNews;
        synchronized (own) {
            Known known = own.get(name);
            isNews = !isOwn || (known != null && !known.others.entrySet().containsAll(others.entrySet()));
            isLost = known != null && !isOwn && (mine == null || mine < known.own);
            if (known != null) {
                own.put(name, new Known(known.own, others));
            }
        }
        if (isLost) {
            tell(CachedName.parse(name));
        }
        return isNews;
    }
}
