package io.fluxgossip.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests the built-in JSON codecs. */
class JsonCodecTest {

    private static final int APPLICATIONS = 20;

    /** A key with parts that have no order. */
    record Query(Set<String> tags, Map<String, Integer> limits) {}

    /** A type that Jackson can write and not read. */
    interface Shape {
        double getRadius();
    }

    /** An implementation of {@link Shape}. */
    record Circle(double getRadius) implements Shape {}

    /** A value of an application. */
    record Flag(boolean on) {}

    /** A value with the type that its codec is made for. */
    record Example<T>(Class<T> type, T value) {
        Bytes strict() {
            return Codec.strictJson(type).encode(value);
        }
    }

    private static Query query(String... tags) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        for (String tag : tags) {
            limits.put(tag, tag.length());
        }
        return new Query(new LinkedHashSet<>(List.of(tags)), limits);
    }

    @Test
    void equalKeysHaveEqualBytesWithTheStrictCodec() {
        Codec<Query> codec = Codec.strictJson(Query.class);
        Bytes bytes = codec.encode(query("a", "bb"));
        assertThat(bytes).isEqualTo(codec.encode(query("bb", "a")));
        assertThat(codec.decode(bytes)).isEqualTo(query("a", "bb"));
        assertThat(codec).isEqualTo(Codec.strictJson(Query.class)).isNotEqualTo(Codec.json(Query.class));
    }

    static List<Example<?>> lossy() {
        return List.of(
                new Example<>(Shape.class, new Circle(1)),
                new Example<>(OffsetDateTime.class, OffsetDateTime.parse("2026-07-01T12:00:00+02:00")),
                new Example<>(BitSet.class, BitSet.valueOf(new long[] {5})),
                new Example<>(Map.class, Map.of("k".repeat(50_001), 1)));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void strictCodecRefusesValuesThatDoNotRoundTrip(Example<?> example) {
        assertThatThrownBy(example::strict).isInstanceOf(RuntimeException.class);
    }

    @Test
    void strictCodecAcceptsValueThatRoundTrips() {
        assertThat(new Example<>(BigDecimal.class, new BigDecimal("1.10")).strict())
                .isEqualTo(Bytes.utf8("1.10"));
    }

    @Test
    void codecsOfDifferentMappersHaveDifferentToString() {
        JsonMappers mappers = new JsonMappers();
        assertThat(mappers.one().toString()).isNotEqualTo(mappers.another().toString());
        assertThat(Codec.json(Circle.class)).hasToString("json(io.fluxgossip.codec.JsonCodecTest$Circle)");
    }

    /** Creates codecs with separate, identically configured mappers. */
    private static final class JsonMappers {
        Codec<Circle> one() {
            return Codec.json(JsonMapper.builder().build(), Circle.class);
        }

        Codec<Circle> another() {
            return one();
        }
    }

    // Class loaders

    /** A class loader with its own copy of a class, like that of an application that is restarted in the same JVM. */
    private static final class Application extends ClassLoader {

        Application() {
            super(JsonCodecTest.class.getClassLoader());
        }

        Class<?> load(Class<?> original) throws IOException {
            String file = original.getName().replace('.', '/') + ".class";
            try (InputStream in = original.getClassLoader().getResourceAsStream(file)) {
                byte[] code = in == null ? new byte[0] : in.readAllBytes();
                return defineClass(original.getName(), code, 0, code.length);
            }
        }
    }

    private static WeakReference<ClassLoader> runApplication() throws ReflectiveOperationException, IOException {
        Application application = new Application();
        @SuppressWarnings("unchecked") // the constructor makes objects of this type
        Class<Object> type = (Class<Object>) application.load(Flag.class);
        var constructor = type.getDeclaredConstructor(boolean.class);
        constructor.setAccessible(true);
        Object flag = constructor.newInstance(true);
        for (Codec<Object> codec : List.of(Codec.json(type), Codec.strictJson(type))) {
            assertThat(codec.decode(codec.encode(flag))).isEqualTo(flag);
        }
        return new WeakReference<>(application);
    }

    @Test
    void codecsDoNotRetainClassLoadersOfStoppedApplications() throws Exception {
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int i = 0; i < APPLICATIONS; i++) {
            loaders.add(runApplication());
        }
        long left = IntStream.range(0, 50)
                .mapToLong(attempt -> {
                    System.gc();
                    return loaders.stream()
                            .filter(loader -> loader.get() != null)
                            .count();
                })
                .filter(count -> count <= 1)
                .findFirst()
                .orElse(APPLICATIONS);
        assertThat(left).isLessThanOrEqualTo(1);
    }
}
