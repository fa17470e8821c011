package io.fluxgossip.spring.cache;

import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The evictions of one event, each of them once. Not thread-safe.
 *
 * <p>The text of an event is a sequence of items. An item is a length, a mark and that many characters: {@code
 * 6=prices} selects a cache, {@code 6:Long\n5} evicts a key from the selected cache, and {@code 6!prices} clears a
 * cache. Any other text clears all caches.
 */
final class EvictionBatch {

    /** Number of characters of the longest name, and of a full batch. Both together fit into an entry of 64 KiB. */
    private static final int MAX_CHARS = 8_000;

    /** Largest number of characters of the length and the mark of an item. */
    private static final int ITEM_OVERHEAD = 5;

    private static final char SELECT = '=';
    private static final char EVICT = ':';
    private static final char CLEAR = '!';
    private static final String ALL_CACHES = "*";

    private final Set<CachedName> names = new LinkedHashSet<>();
    private final CharsetEncoder utf8 = StandardCharsets.UTF_8.newEncoder();

    /** An upper bound of the length of the text. */
    private int chars;

    /** Adds an eviction. If its name is too long or has no UTF-8, adds that of the whole cache, or of all caches. */
    void add(CachedName name) {
        if (lengthOf(name) > MAX_CHARS || !canEncode(name.cache()) || !canEncode(name.key())) {
            add(name.key() == null ? CachedName.ALL_CACHES : name.wholeCache());
        } else if (names.add(name)) {
            chars += lengthOf(name);
        }
    }

    private boolean canEncode(@Nullable String text) {
        return text == null || utf8.canEncode(text);
    }

    private static int lengthOf(CachedName name) {
        return lengthOfItem(name.cache()) + lengthOfItem(name.key());
    }

    private static int lengthOfItem(@Nullable String text) {
        return text == null ? 0 : ITEM_OVERHEAD + text.length();
    }

    boolean isEmpty() {
        return names.isEmpty();
    }

    boolean isFull() {
        return chars >= MAX_CHARS;
    }

    /** Returns the evictions of the whole caches that this batch concerns. */
    List<CachedName> wholeCaches() {
        return names.stream().map(CachedName::wholeCache).distinct().toList();
    }

    String toText() {
        if (names.contains(CachedName.ALL_CACHES)) {
            return ALL_CACHES;
        }
        Map<String, List<CachedName>> byCache = names.stream()
                .collect(Collectors.groupingBy(
                        name -> Objects.requireNonNull(name.cache()), TreeMap::new, Collectors.toList()));
        StringBuilder text = new StringBuilder();
        byCache.forEach((cache, evictions) -> {
            if (names.contains(new CachedName(cache, null))) {
                append(text, CLEAR, cache);
            } else {
                append(text, SELECT, cache);
                evictions.forEach(name -> append(text, EVICT, Objects.requireNonNull(name.key())));
            }
        });
        return text.toString();
    }

    private static void append(StringBuilder text, char mark, String content) {
        text.append(content.length()).append(mark).append(content);
    }

    /** Returns the evictions of an event. */
    static List<CachedName> parse(String text) {
        try {
            return parseItems(text);
        } catch (IllegalArgumentException | IndexOutOfBoundsException otherText) {
            return List.of(CachedName.ALL_CACHES);
        }
    }

    private static List<CachedName> parseItems(String text) {
        List<CachedName> names = new ArrayList<>();
        String selected = null;
        int start = 0;
        while (start < text.length()) {
            int mark = start;
            while (Character.isDigit(text.charAt(mark))) {
                mark++;
            }
            int end = mark + 1 + Integer.parseInt(text, start, mark, 10);
            String content = text.substring(mark + 1, end);
            switch (text.charAt(mark)) {
                case SELECT -> selected = content;
                case EVICT -> names.add(selected == null ? CachedName.ALL_CACHES : new CachedName(selected, content));
                case CLEAR -> names.add(new CachedName(content, null));
                default -> throw new IllegalArgumentException("unknown mark at " + mark);
            }
            start = end;
        }
        return names;
    }
}
