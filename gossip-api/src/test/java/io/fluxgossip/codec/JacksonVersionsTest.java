package io.fluxgossip.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Nodes with Jackson 2 and 3 write the same bytes and read each other's. */
class JacksonVersionsTest {
    private enum Size {
        SMALL;

        @Override
        public String toString() {
            return "s";
        }
    }

    private record Plain(
            String zebra,
            int apple,
            @Nullable String nothing,
            Size size,
            List<Long> list,
            Map<Size, Boolean> map,
            Optional<String> maybe) {}

    private record Numbers(double large, float small, BigDecimal exact, BigInteger huge, char letter) {}

    private record Times(
            Instant at,
            Duration took,
            LocalDate day,
            LocalDateTime local,
            OffsetDateTime offset,
            Date old,
            Month month,
            DayOfWeek weekday,
            Year year,
            YearMonth period) {}

    private record Others(Locale locale, Currency currency, UUID id, URI uri, Version version) {}

    /** Serialized with the name of its class. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    private interface Item {}

    private record Tea(@JsonProperty("z") String kind, int cents) implements Item {}

    private record Cart(Item item) {}

    /** A class with fields and accessors instead of a constructor. */
    public static final class Bean {
        public String zebra = "z";
        public byte[] apple = {1, 2};
        private String url = "u";

        public int getxPos() {
            return 1;
        }

        public String getURL() {
            return url;
        }

        public void setURL(String next) {
            url = next;
        }
    }

    private static Stream<Object> values() {
        Instant at = Instant.parse("2026-03-04T05:06:07.800Z");
        return Stream.of(
                "Müller 東京 😀 \" / \n \u001f",
                new Plain("z", 1, null, Size.SMALL, List.of(1L), Map.of(Size.SMALL, true), Optional.of("x")),
                new Numbers(Double.parseDouble("2e23"), 1.1e-7f, new BigDecimal("1.50"), BigInteger.TEN.pow(30), 'ä'),
                new Times(
                        at,
                        Duration.ofMillis(1_500),
                        LocalDate.of(2026, 3, 4),
                        LocalDateTime.of(2026, 3, 4, 5, 6),
                        at.atOffset(ZoneOffset.UTC),
                        Date.from(at),
                        Month.MARCH,
                        DayOfWeek.MONDAY,
                        Year.of(2026),
                        YearMonth.of(2026, 3)),
                new Others(
                        Locale.UK,
                        Currency.getInstance("EUR"),
                        new UUID(1, 2),
                        URI.create("urn:a"),
                        new Version(1, new NodeId("n", 2))),
                new Cart(new Tea("green", 1)),
                new Bean());
    }

    @ParameterizedTest
    @MethodSource("values")
    void jackson2And3WriteAndReadTheSameBytesAsDefaultJackson3(Object value) {
        check(value.getClass(), value);
    }

    private record Texts(Map<Locale, String> byLocale) {}

    @ParameterizedTest
    @CsvSource({"en-US, en_US", "de, de"})
    void localeAsKeyOfAMapHasTheBytesOfStoredKeys(String tag, String stored) {
        Texts texts = new Texts(Map.of(Locale.forLanguageTag(tag), "hi"));

        for (JsonFormat<Texts> format : List.of(
                Jackson3Format.standard(Texts.class),
                Jackson3Format.sorted(Texts.class),
                Jackson2Format.standard(Texts.class))) {
            assertThat(format.write(texts))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("{\"byLocale\":{\"" + stored + "\":\"hi\"}}");
            assertThat(format.read(format.write(texts))).isEqualTo(texts);
        }
    }

    /** Has a property with the name of its type property. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    record Shape(String type) {}

    @Test
    void classWhoseTypePropertyIsAlsoItsOwnHasTheBytesOfStoredValues() {
        assertThat(Jackson3Format.standard(Shape.class).write(new Shape("round")))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"type\":\"Shape\",\"type\":\"round\"}");
    }

    private static <T> void check(Class<T> type, Object value) {
        byte[] expected = new JsonMapper().writeValueAsBytes(value);
        for (JsonFormat<T> format : List.of(Jackson3Format.standard(type), Jackson2Format.standard(type))) {
            assertThat(format.write(type.cast(value)))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(new String(expected, StandardCharsets.UTF_8));
            assertThat(format.read(expected)).usingRecursiveComparison().isEqualTo(value);
        }
    }

    /** Loads the classes of the library and of this test again, and hides some others. */
    private static URLClassLoader without(String hidden) {
        URL[] own = Stream.of(Bytes.class, Codec.class, Tea.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        return new URLClassLoader(own, new ClassLoader(Codec.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.fluxgossip.") || name.contains(hidden)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        });
    }

    private static Object codecOf(ClassLoader loader) throws ReflectiveOperationException {
        return loader.loadClass(CheckedJson.class.getName())
                .getMethod("standard", Class.class)
                .invoke(null, String.class);
    }

    @Test
    void codecFallsBackToJackson2AndNamesDependenciesIfBothAreMissing() throws Exception {
        try (URLClassLoader only2 = without("tools.jackson.");
                URLClassLoader none = without(".jackson.")) {
            assertThat(codecOf(only2)).hasToString("json(java.lang.String)");
            assertThatThrownBy(() -> codecOf(none))
                    .cause()
                    .hasMessageContainingAll(
                            "tools.jackson.core:jackson-databind", "com.fasterxml.jackson.core:jackson-databind");
        }
    }

    @Test
    void classesOfARestartedApplicationAreReadOnAThreadOfThePreviousOne() throws Exception {
        byte[] json = Jackson3Format.standard(Item.class).write(new Tea("green", 1));
        try (URLClassLoader restarted = without("nothing else")) {
            Class<?> item = restarted.loadClass(Item.class.getName());
            assertThat(Jackson3Format.standard(item).read(json)).isInstanceOf(item);
            assertThat(Jackson2Format.standard(item).read(json)).isInstanceOf(item);
        }
    }
}
