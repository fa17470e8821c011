package io.fluxgossip.codec;

import io.fluxgossip.model.Bytes;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Writes and reads JSON, and checks that it can be read back. Instances of one mapper and type are equal.
 */
public final class CheckedJson<T> {

    private static final Logger LOG = Loggers.getLogger("io.fluxgossip.GossipNode");
    private static final String JACKSON_3 = "tools.jackson.core:jackson-databind (Jackson 3)";
    private static final Pattern ONE_PROPERTY = Pattern.compile("(?s)\\{\"[^\"]*\":(.*)}");
    private static final PerClass<Checks> CHECKS = new PerClass<>(type -> new Checks());

    private final JsonFormat<T> format;
    private final boolean isStrict;
    private final ClassCheck classes = new ClassCheck();

    /** Null until it is needed. */
    private volatile @Nullable JsonFormat<T> sortedFormat;

    /** @param isStrict whether objects are refused that are read back differently */
    public CheckedJson(JsonFormat<T> format, boolean isStrict) {
        this.format = format;
        this.isStrict = isStrict;
    }

    public JsonFormat<T> format() {
        return format;
    }

    /** Returns the format that writes equal sets and maps alike. */
    public JsonFormat<T> sortedFormat() {
        JsonFormat<T> sorted = sortedFormat;
        if (sorted == null) {
            sorted = format.sorted();
            sortedFormat = sorted;
        }
        return sorted;
    }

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

    /**
     * Encodes an object that may be a key, or be compared in a set. It keeps the bytes that are written without
     * Kotlin's module, unless they are not read back.
     */
    @SuppressWarnings("ReferenceEquality") // a format without the module returns itself
    Bytes encode(T object) {
        JsonFormat<T> withModule = format.withKotlinModule();
        if (isStrict || withModule == format) {
            return encode(format, object);
        }
        boolean isKept = Arrays.equals(format.write(object), withModule.write(object)) || survivesAsKey(object);
        return encode(isKept ? format : withModule, object);
    }

    /** Encodes a key, whose bytes do not depend on whether the application has Kotlin's module. */
    public Bytes encodeKey(T key) {
        return encode(format, key);
    }

    /** Encodes a value with the mapper that reads it. */
    public Bytes encodeValue(T value) {
        return encode(valueFormat(), value);
    }

    /** Returns a stored value if it may hold more than was decoded from it. Call it before that object is changed. */
    public Optional<StoredJson> withUnknown(Bytes stored, T decoded) {
        return StoredJson.of(valueFormat(), stored.toArray(), decoded);
    }

    /** Encodes an updated value with those properties of the stored ones that this version does not know. */
    public Bytes keepUnknown(List<StoredJson> stored, T updated) {
        return Bytes.wrap(UnknownProperties.keep(valueFormat(), stored, updated));
    }

    /** Returns whether an update that changes nothing would keep all values of a document, and add none. */
    public boolean hasCurrentForm(Bytes stored) {
        JsonTree trees = format.trees();
        Object before = trees.read(stored.toArray());
        T decoded = decode(stored);
        List<StoredJson> unknown = withUnknown(stored, decoded).stream().toList();
        Object after = trees.read(keepUnknown(unknown, decoded).toArray());
        return JsonTree.includes(before, after) && JsonTree.includes(after, before);
    }

    /**
     * Returns whether a key that was decoded from these bytes is written with the same properties, in the same order
     * unless it has a map. The values are not compared, since decoding may normalize them, as it does with time zones.
     */
    public boolean writesTheShapeOf(Bytes stored, T key) {
        byte[] document = stored.toArray();
        byte[] written = format.write(key);
        if (Arrays.equals(written, document)) {
            return true;
        }
        Object tree = format.trees().read(document);
        // A sorted map may be read back with another comparator.
        boolean isOrderOpen =
                JsonTree.allObjectsOf(format.trees().of(format, key).tree()).anyMatch(part -> part.type() == null);
        return Stream.concat(Stream.of(written, valueFormat().write(key)), format.otherEncodingsOf(key).stream())
                .anyMatch(own -> JsonTree.haveSameShape(tree, format.trees().read(own), isOrderOpen));
    }

    private JsonFormat<T> valueFormat() {
        return isStrict ? format : format.withKotlinModule();
    }

    /** Returns whether an object has a set or map whose order may differ in an equal object, and so its bytes. */
    public boolean hasOpenOrder(Object object, Bytes json) {
        return !isStrict && ObjectParts.of(object, json.size()).stream().anyMatch(ObjectParts.Part::hasOpenOrder);
    }

    private boolean survivesAsKey(T object) {
        try {
            return survives(format, object);
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    private Bytes encode(JsonFormat<T> writer, T object) {
        byte[] json = writer.write(object);
        classes.check(writer, object, json);
        if (isStrict) {
            T read = read(writer, json);
            if (!Arrays.equals(json, writer.write(read))) {
                throw new UnfitValueException(
                        "it would be read back differently"
                                + SameContent.firstDifference(object, read)
                                        .map(path -> " in '" + path + "'")
                                        .orElse(""),
                        null);
            }
        }
        CHECKS.get(format.rawType()).check(format, writer, object, json);
        return Bytes.wrap(json);
    }

    /**
     * Without its module, a value class of Kotlin is written as an object with one property; the module reads that
     * value.
     */
    static <T> T read(JsonFormat<T> format, byte[] json) {
        try {
            return format.read(json);
        } catch (RuntimeException unreadable) {
            Matcher wrapped = ONE_PROPERTY.matcher(new String(json, StandardCharsets.UTF_8));
            if (PropertyAliases.hasAnnotation(format.rawType(), "kotlin.jvm.JvmInline") && wrapped.matches()) {
                return format.read(wrapped.group(1).getBytes(StandardCharsets.UTF_8));
            }
            throw unreadable;
        }
    }

    /** Names the class of an error, or of the checked exception that it only wraps. */
    static String kindOf(Throwable fault) {
        Throwable cause = fault.getCause();
        boolean isWrapper = fault instanceof UncheckedIOException || fault.getClass() == IllegalArgumentException.class;
        return (isWrapper && cause != null ? cause : fault).getClass().getSimpleName();
    }

    /** Names the property at which Jackson has failed; empty if that is unknown. */
    static String placeOf(JsonFormat<?> format, Throwable fault) {
        List<String> path = format.propertiesAt(fault);
        return path.isEmpty() ? "" : " at property '" + String.join(".", path) + "'";
    }

    T decode(Bytes bytes) {
        return read(format, bytes.toArray());
    }

    /** Returns the other bytes under which this key may be stored; see {@link JsonFormat#otherEncodingsOf}. */
    public List<Bytes> otherEncodingsOf(Object key) {
        return format.otherEncodingsOf(key).stream().map(Bytes::wrap).toList();
    }

    /** Warns, once for a type, if Jackson 3 writes other bytes for a key. */
    public void warnIfAmbiguous(Object key) {
        if (!isStrict) {
            CHECKS.get(format.rawType()).checkKey(format, key);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CheckedJson<?> json && format.equals(json.format) && isStrict == json.isStrict;
    }

    @Override
    public int hashCode() {
        return format.hashCode();
    }

    @Override
    public String toString() {
        return format.toString();
    }

    /**
     * Returns whether an object is read back unchanged. Sets may change their order, so the bytes are compared
     * sorted. Parts that are not written at all show in the fields, or in the text of a type of the JDK.
     */
    static <T> boolean survives(JsonFormat<T> format, T object) {
        byte[] json = format.write(object);
        T read = read(format, json);
        if (read == null || !Arrays.equals(sorted(json), sorted(format.write(read)))) {
            return false;
        }
        boolean isOfJdk = object.getClass().getClassLoader() == null;
        return SameContent.isCopy(object, read)
                || (isOfJdk && !(object instanceof Map) && object.toString().equals(read.toString()));
    }

    private static byte[] sorted(byte[] bytes) {
        byte[] copy = bytes.clone();
        Arrays.sort(copy);
        return copy;
    }

    /** Warns once for a type whose objects are written but not found or read again. */
    private static final class Checks {

        /** Number of objects that are all tested, since the first ones may happen to have only default values. */
        private static final int FIRST_OBJECTS = 100;

        private final AtomicInteger testCount = new AtomicInteger();
        private final Set<String> subclasses = ConcurrentHashMap.newKeySet();

        /** The size of the largest object that was read back for a test. */
        private volatile int largest;

        private volatile boolean hasEnded;
        private volatile boolean hasCheckedKey;

        /** Tests the first objects, the first of each subclass, and each that is twice as large as any before. */
        <T> void check(JsonFormat<T> codec, JsonFormat<T> writer, T object, byte[] json) {
            if (object == null) {
                return;
            }
            boolean isNewSubclass = object.getClass() != codec.rawType()
                    && subclasses.add(object.getClass().getName());
            if (hasEnded || (!isNewSubclass && testCount.get() >= FIRST_OBJECTS && json.length <= 2L * largest)) {
                return;
            }
            largest = Math.max(largest, json.length);
            if (testCount.getAndIncrement() == 0 && json.length == 2 && json[0] == '{' && hasFields(codec.rawType())) {
                LOG.warn(
                        "{} has written an object as an empty one. If that is wrong, give its fields getters or make it a record",
                        codec);
            }
            try {
                if (!survives(writer, object)) {
                    hasEnded = true;
                    LOG.warn(
                            "{} reads back another value than it has written: a {} differs{}. See docs/codecs.md",
                            codec,
                            object.getClass().getName(),
                            SameContent.firstDifference(object, read(writer, json))
                                    .map(path -> " in '" + path + "'")
                                    .orElse(""));
                }
            } catch (StackOverflowError cyclicHashCode) {
                // A parent and a child that hash each other cannot be compared, but may be written and read.
                hasEnded = true;
            } catch (RuntimeException unreadable) {
                hasEnded = true;
                LOG.warn(
                        "{} has written a value that it cannot read back: {}. Codec.strictJson refuses such values",
                        codec,
                        kindOf(unreadable) + placeOf(writer, unreadable));
            }
        }

        private static boolean hasFields(Class<?> type) {
            return !Map.class.isAssignableFrom(type)
                    && Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
        }

        void checkKey(JsonFormat<?> codec, Object key) {
            if (!hasCheckedKey) {
                hasCheckedKey = true;
                if (codec.differsFromJackson3(key)) {
                    LOG.warn(
                            "keys of {} have other bytes with Jackson 3. Instances with both versions find each other's keys, but may create a key twice, and value(key) may miss it. To avoid that, use a record",
                            codec);
                }
            }
        }
    }
}
