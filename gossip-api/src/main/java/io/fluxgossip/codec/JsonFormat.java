package io.fluxgossip.codec;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Names;
import java.util.Arrays;
import java.util.function.Function;
import reactor.util.Logger;
import reactor.util.Loggers;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes and reads one type with Jackson. A record, so that formats of one mapper and type are equal.
 *
 * @param isStrict whether objects are refused that cannot be read back
 */
public record JsonFormat<T>(ObjectMapper mapper, JavaType type, boolean isStrict) {

    private static final Logger LOG = Loggers.getLogger("io.fluxgossip.GossipNode");

    /** A mapper for each class. A shared one would keep the classes of applications that have ended. */
    private static final ClassValue<JsonMapper> STANDARD =
            cached(type -> JsonMapper.builder().build());

    private static final ClassValue<JsonMapper> STRICT = cached(type -> SortedJson.mapper());

    private static final ClassValue<Checks> CHECKS = cached(type -> new Checks());

    private static <V> ClassValue<V> cached(Function<Class<?>, V> value) {
        return new ClassValue<>() {
            @Override
            protected V computeValue(Class<?> type) {
                return value.apply(type);
            }
        };
    }

    /** See {@link io.fluxgossip.Codec#json(Class)}. */
    public static <T> JsonFormat<T> standard(Class<T> type) {
        return of(STANDARD.get(type), type, false);
    }

    /** See {@link io.fluxgossip.Codec#strictJson}. */
    public static <T> JsonFormat<T> strict(Class<T> type) {
        return of(STRICT.get(type), type, true);
    }

    private static <T> JsonFormat<T> of(ObjectMapper mapper, Class<T> type, boolean isStrict) {
        return new JsonFormat<>(mapper, mapper.constructType(type), isStrict);
    }

    Bytes encode(T object) {
        byte[] json = write(object);
        if (isStrict) {
            T read = mapper.readValue(json, type);
            if (!Arrays.equals(json, write(read))) {
                throw new IllegalArgumentException("it would be read back differently: " + read);
            }
        } else {
            CHECKS.get(type.getRawClass()).check(this, json);
        }
        return Bytes.wrap(json);
    }

    private byte[] write(T object) {
        return mapper.writerFor(type).writeValueAsBytes(object);
    }

    T decode(Bytes bytes) {
        return mapper.readValue(bytes.toArray(), type);
    }

    void warnIfUnordered(Object key) {
        if (!isStrict) {
            CHECKS.get(type.getRawClass()).checkKey(this, key);
        }
    }

    @Override
    public String toString() {
        if (isStrict) {
            return "strictJson(" + type.toCanonical() + ")";
        }
        return mapper == STANDARD.get(type.getRawClass())
                ? "json(" + type.toCanonical() + ")"
                : "json(" + type.toCanonical() + ", by mapper " + Integer.toHexString(mapper.hashCode()) + ")";
    }

    /** Warns once for a type whose objects are written but not found or read again. */
    private static final class Checks {

        /** The size of the largest object that was read back for a test. */
        private volatile int largest;

        private volatile boolean isUnreadable;
        private volatile boolean hasCheckedKey;

        /** Tests the first object, and then each that is twice as large as any before: size is a reason, too. */
        void check(JsonFormat<?> codec, byte[] json) {
            if (isUnreadable || json.length <= 2L * largest) {
                return;
            }
            largest = json.length;
            try {
                codec.mapper.readValue(json, codec.type);
            } catch (RuntimeException unreadable) {
                isUnreadable = true;
                LOG.warn(
                        "{} has written a value that it cannot read back: {}. Codec.strictJson refuses such values",
                        codec,
                        Names.onOneLine(String.valueOf(unreadable.getMessage())));
            }
        }

        void checkKey(JsonFormat<?> codec, Object key) {
            if (!hasCheckedKey) {
                hasCheckedKey = true;
                UnorderedTypes found = new UnorderedTypes();
                codec.mapper
                        .rebuild()
                        .addModule(new SimpleModule().setSerializerModifier(found))
                        .build()
                        .writeValueAsBytes(key);
                found.type()
                        .ifPresent(type -> LOG.warn(
                                "keys of {} contain a {}, whose elements have no fixed order: equal keys may not be"
                                        + " found again. Codec.strictJson sorts them",
                                codec,
                                type));
            }
        }
    }
}
