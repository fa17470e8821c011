package io.fluxgossip.codec;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Names;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Writes and reads JSON, and checks that it can be read back. A record, so that codecs of one mapper and type are
 * equal.
 *
 * @param isStrict whether objects are refused that cannot be read back
 */
public record CheckedJson<T>(JsonFormat<T> format, boolean isStrict) {

    private static final Logger LOG = Loggers.getLogger("io.fluxgossip.GossipNode");
    private static final String JACKSON_3 = "tools.jackson.core:jackson-databind (Jackson 3)";
    private static final ClassValue<Checks> CHECKS = JsonFormat.perClass(type -> new Checks());

    /**
     * See {@link io.fluxgossip.Codec#json(Class)}. Jackson 3 is also unusable if the application has older annotations.
     */
    public static <T> CheckedJson<T> standard(Class<T> type) {
        try {
            return new CheckedJson<>(Jackson3Format.standard(type), false);
        } catch (LinkageError without3) {
            try {
                return new CheckedJson<>(Jackson2Format.standard(type), false);
            } catch (LinkageError without2) {
                without3.addSuppressed(without2);
                throw new IllegalStateException(
                        "Codec.json needs Jackson: add " + JACKSON_3
                                + " or com.fasterxml.jackson.core:jackson-databind (Jackson 2.18 or later)",
                        without3);
            }
        }
    }

    /** See {@link io.fluxgossip.Codec#strictJson}. */
    public static <T> CheckedJson<T> strict(Class<T> type) {
        try {
            return new CheckedJson<>(Jackson3Format.sorted(type), true);
        } catch (LinkageError without3) {
            throw new IllegalStateException(
                    "Codec.strictJson needs " + JACKSON_3 + ", with the jackson-annotations that it requires",
                    without3);
        }
    }

    Bytes encode(T object) {
        byte[] json = format.write(object);
        if (isStrict) {
            T read = format.read(json);
            if (!Arrays.equals(json, format.write(read))) {
                throw new IllegalArgumentException("it would be read back differently: " + read);
            }
        } else {
            CHECKS.get(format.rawType()).check(format, json);
        }
        return Bytes.wrap(json);
    }

    T decode(Bytes bytes) {
        return format.read(bytes.toArray());
    }

    /** Warns, once for a type, if this key has parts without a fixed order. */
    public void warnIfUnordered(Object key) {
        if (!isStrict) {
            CHECKS.get(format.rawType()).checkKey(format, key);
        }
    }

    @Override
    public String toString() {
        return format.toString();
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
            if (json.length == 2 && json[0] == '{' && hasFields(codec.rawType())) {
                LOG.warn(
                        "{} has written an object as an empty one. If that is wrong, give its fields getters or make it a record",
                        codec);
            }
            try {
                codec.read(json);
            } catch (RuntimeException unreadable) {
                isUnreadable = true;
                LOG.warn(
                        "{} has written a value that it cannot read back: {}. Codec.strictJson refuses such values",
                        codec,
                        Names.onOneLine(String.valueOf(unreadable.getMessage())));
            }
        }

        private static boolean hasFields(Class<?> type) {
            return !Map.class.isAssignableFrom(type)
                    && Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
        }

        void checkKey(JsonFormat<?> codec, Object key) {
            if (!hasCheckedKey) {
                hasCheckedKey = true;
                codec.unorderedPartOf(key)
                        .ifPresent(type -> LOG.warn(
                                "keys of {} contain a {}, whose elements have no fixed order: equal keys may not be"
                                        + " found again. Codec.strictJson sorts them",
                                codec,
                                type));
            }
        }
    }
}
