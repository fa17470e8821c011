package io.fluxgossip.spring.cache;

import io.fluxgossip.GossipNode;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ReflectionUtils;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Turns the keys of one cache into text for the other instances, and back. A name is a kind, a line break and a
 * content. The content of a record, a list or the key of several parameters consists of the names of its parts, each
 * after its length and a colon. An instance that does not know a kind clears the whole cache.
 *
 * <p>Records and enums are created only from classes that keys of this cache have had, never from a name alone.
 */
final class KeyNames {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** The types whose {@code toString} is their content, each with its parser. Their kind is their simple name. */
    private static final Map<Class<?>, Function<String, Object>> PLAIN = Map.ofEntries(
            Map.entry(String.class, text -> text),
            Map.entry(Integer.class, Integer::valueOf),
            Map.entry(Long.class, Long::valueOf),
            Map.entry(Short.class, Short::valueOf),
            Map.entry(Byte.class, Byte::valueOf),
            Map.entry(Double.class, Double::valueOf),
            Map.entry(Float.class, Float::valueOf),
            Map.entry(Boolean.class, Boolean::valueOf),
            Map.entry(Character.class, text -> text.charAt(0)),
            Map.entry(BigDecimal.class, BigDecimal::new),
            Map.entry(BigInteger.class, BigInteger::new),
            Map.entry(UUID.class, UUID::fromString),
            Map.entry(URI.class, URI::create),
            Map.entry(Currency.class, Currency::getInstance),
            Map.entry(Instant.class, Instant::parse),
            Map.entry(Duration.class, Duration::parse),
            Map.entry(LocalDate.class, LocalDate::parse),
            Map.entry(LocalDateTime.class, LocalDateTime::parse),
            Map.entry(YearMonth.class, YearMonth::parse));

    private static final String OF_APPLICATION = "class ";

    private final String cache;
    private final Map<String, Class<?>> knownClasses = new ConcurrentHashMap<>();
    private final Set<Class<?>> warnedOf = ConcurrentHashMap.newKeySet();

    KeyNames(String cache) {
        this.cache = cache;
    }

    /** Records the classes of a key that may be stored in the cache. */
    void remember(Object key) {
        if (!PLAIN.containsKey(key.getClass())) {
            encode(key, unknown -> {});
        }
    }

    /** Returns the name of a key; null, with a warning, if a part of it has none. */
    @Nullable
    String nameOf(Object key) {
        return encode(key, type -> {
            if (warnedOf.add(type)) {
                LOG.warn(
                        "an eviction from cache '{}' clears all its entries on the other instances, since a {} in its"
                                + " key cannot be sent. Use text, numbers, enums, UUID, Instant, LocalDate,"
                                + " LocalDateTime, or records of these",
                        cache,
                        type.getName());
            }
        });
    }

    private @Nullable String encode(@Nullable Object key, Consumer<Class<?>> onUnknown) {
        if (key == null || PLAIN.containsKey(key.getClass())) {
            return (key == null ? "null" : key.getClass().getSimpleName()) + "\n" + key;
        }
        if (key instanceof Locale locale
                && Locale.forLanguageTag(locale.toLanguageTag()).equals(locale)) {
            return "Locale\n" + locale.toLanguageTag();
        }
        if (key instanceof Enum<?> constant) {
            return kindOf(constant.getDeclaringClass()) + "\n" + constant.name();
        }
        List<?> parts = partsOf(key);
        if (parts == null) {
            onUnknown.accept(key.getClass());
            return null;
        }
        StringBuilder name = new StringBuilder(
                        key instanceof Record ? kindOf(key.getClass()) : key instanceof List ? "List" : "SimpleKey")
                .append('\n');
        for (Object part : parts) {
            String partName = encode(part, onUnknown);
            if (partName == null) {
                return null;
            }
            name.append(partName.length()).append(':').append(partName);
        }
        return name.toString();
    }

    private String kindOf(Class<?> type) {
        knownClasses.putIfAbsent(type.getName(), type);
        return OF_APPLICATION + type.getName();
    }

    /** Returns null for a key of another type, and for a record whose module hides its fields. */
    private static @Nullable List<?> partsOf(Object key) {
        if (key instanceof List<?> list) {
            return list;
        }
        try {
            if (key.getClass() == SimpleKey.class) {
                return Arrays.asList((Object[]) Objects.requireNonNull(read(key, "params")));
            }
            return key instanceof Record
                    ? Stream.of(key.getClass().getRecordComponents())
                            .map(part -> read(key, part.getName()))
                            .toList()
                    : null;
        } catch (RuntimeException hidden) {
            return null;
        }
    }

    private static @Nullable Object read(Object owner, String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(owner.getClass(), name));
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, owner);
    }

    /** Returns the key with a name; empty if no such key can be in the cache. Throws if the name cannot be read. */
    Optional<Object> keyOf(String name) {
        try {
            return Optional.ofNullable(decode(name));
        } catch (ClassNotFoundException neverUsed) {
            return Optional.empty();
        }
    }

    private @Nullable Object decode(String name) throws ClassNotFoundException {
        String kind = name.substring(0, name.indexOf('\n'));
        String content = name.substring(kind.length() + 1);
        if (kind.startsWith(OF_APPLICATION)) {
            Class<?> type = knownClasses.get(kind.substring(OF_APPLICATION.length()));
            if (type == null) {
                throw new ClassNotFoundException(kind);
            }
            return type.isEnum() ? constantOf(type, content) : createRecord(type, decodeParts(content));
        }
        return switch (kind) {
            case "null" -> null;
            case "Locale" -> Locale.forLanguageTag(content);
            case "List" -> decodeParts(content);
            case "SimpleKey" -> new SimpleKey(decodeParts(content).toArray());
            default ->
                PLAIN.entrySet().stream()
                        .filter(type -> type.getKey().getSimpleName().equals(kind))
                        .findFirst()
                        .orElseThrow()
                        .getValue()
                        .apply(content);
        };
    }

    private List<@Nullable Object> decodeParts(String content) throws ClassNotFoundException {
        List<@Nullable Object> parts = new ArrayList<>();
        int from = 0;
        while (from < content.length()) {
            int start = content.indexOf(':', from) + 1;
            int end = start + Integer.parseUnsignedInt(content.substring(from, start - 1));
            parts.add(decode(content.substring(start, end)));
            from = end;
        }
        return parts;
    }

    private static Object constantOf(Class<?> type, String name) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Object createRecord(Class<?> type, List<@Nullable Object> parts) {
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            return ReflectionUtils.accessibleConstructor(type, types).newInstance(parts.toArray());
        } catch (ReflectiveOperationException refused) {
            throw new IllegalArgumentException(refused);
        }
    }
}
