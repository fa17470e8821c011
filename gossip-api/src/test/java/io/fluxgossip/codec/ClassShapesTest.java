package io.fluxgossip.codec;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.testing.SimulatedCluster;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** Sends classes as applications write them between a node with Jackson 2 and one with Jackson 3, and through views. */
@SuppressWarnings({"JavaUtilDate", "UnusedVariable", "UnusedMethod"}) // Jackson uses the members
class ClassShapesTest {

    /** What Lombok generates for Data, NoArgsConstructor and AllArgsConstructor. */
    public static final class TwoConstructors {
        public String tenant = "";
        public String id = "";

        public TwoConstructors() {}

        public TwoConstructors(String tenant, String id) {
            this.tenant = tenant;
            this.id = id;
        }
    }

    /** What Lombok generates for Value. */
    public static final class OnlyConstructor {
        public final String tenant;
        public final boolean active;

        public OnlyConstructor(String tenant, boolean active) {
            this.tenant = tenant;
            this.active = active;
        }
    }

    /** Has the accessors that Lombok generates for this field. */
    public static final class Tagged {
        private String eTag = "";

        public String getETag() {
            return eTag;
        }

        public Tagged setETag(String tag) {
            eTag = tag;
            return this;
        }
    }

    /** An entity that compares its id only, and refers to itself. */
    public static class Entity {
        public long id = 1;
        public String state = "up";
        private final Entity owner = this;

        Entity in(String next) {
            state = next;
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Entity entity && entity.id == id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    /** Inherits its identity. */
    public static final class Customer extends Entity {
        public String name = "c";
    }

    /** What Kotlin compiles a data class with defaults to. */
    public static final class WithDefaults {
        private final int percent;

        public WithDefaults() {
            this(100);
        }

        /** Kotlin's constructors have no parameter names in the class file. */
        WithDefaults(int unnamed) {
            this.percent = unnamed;
        }

        public int getPercent() {
            return percent;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    private sealed interface Payment permits Card, Transfer {}

    private sealed interface Transfer extends Payment permits Instantly {}

    private record Card(String number) implements Payment {}

    private record Instantly(String account) implements Transfer {}

    private record Order(Payment payment) {}

    private record Day(
            @com.fasterxml.jackson.annotation.JsonFormat(pattern = "dd.MM.yyyy")
            Date day) {}

    private record Wrapped(@JsonValue String text) {
        @JsonCreator
        Wrapped {}
    }

    private record Renamed(@JsonProperty("z") String a, int b) {}

    private record Nested(TwoConstructors owner, List<Entity> all, Optional<Card> card) {}

    private record Zoned(ZonedDateTime at) {}

    private record Bits(BitSet set) {}

    private record Untyped(Object value) {}

    private record Base(Entity entity) {}

    /** Has a field that Jackson does not see, and that its equals ignores. */
    public static final class Hidden extends Entity {
        private String secret = "";

        Hidden with(String next) {
            secret = next;
            return this;
        }
    }

    static Stream<Object> shapes() {
        Instant at = Instant.parse("2026-03-04T05:06:07.800Z");
        return Stream.of(
                new TwoConstructors("acme", "7"),
                new OnlyConstructor("acme", true),
                new Tagged().setETag("abc"),
                new Entity(),
                new Customer(),
                new Order(new Card("1")),
                new Order(new Instantly("2")),
                new Day(new Date(0)),
                new Wrapped("w"),
                new Renamed("a", 1),
                new Nested(new TwoConstructors("acme", "7"), List.of(new Entity()), Optional.of(new Card("1"))),
                "text",
                'c',
                true,
                1,
                Long.MAX_VALUE,
                (short) 1,
                (byte) 1,
                0.1,
                0.1f,
                new BigDecimal("1.50"),
                BigInteger.TEN.pow(30),
                new UUID(1, 2),
                URI.create("urn:a"),
                Currency.getInstance("EUR"),
                Locale.UK,
                Locale.ROOT,
                Locale.forLanguageTag("zh-Hant-TW"),
                at,
                at.atOffset(ZoneOffset.UTC),
                LocalDate.of(2026, 3, 4),
                LocalTime.NOON,
                LocalDateTime.of(2026, 3, 4, 5, 6),
                YearMonth.of(2026, 3),
                MonthDay.of(3, 4),
                Year.of(2026),
                Month.MARCH,
                DayOfWeek.MONDAY,
                Duration.ofMillis(1_500),
                Period.ofDays(2),
                Date.from(at),
                Timestamp.from(at),
                Time.valueOf("09:00:00"),
                OptionalInt.of(1));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("slow")
    void eachJacksonFindsTheKeysAndReadsTheValuesOfTheOther(Object shape) {
        for (int writer = 0; writer < 2; writer++) {
            try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
                List<Topic<Object, Object>> topics = List.of(
                        open(cluster.node("n1"), Jackson2Format.standard(shape.getClass())),
                        open(cluster.node("n2"), Jackson3Format.standard(shape.getClass())));
                Topic<Object, Object> reader = topics.get(1 - writer);
                CompletableFuture<@Nullable LiveMap<Object, Object>> view =
                        reader.view().keep().toFuture();
                topics.get(writer).put(shape, shape).block();
                cluster.advance(ofSeconds(1));
                assertThat(reader.get(shape)).usingRecursiveComparison().isEqualTo(shape);
                assertThat(view.join().rows().entrySet())
                        .singleElement()
                        .satisfies(row -> assertThat(List.of(row.getKey(), row.getValue()))
                                .allSatisfy(part -> assertThat(part)
                                        .usingRecursiveComparison()
                                        .isEqualTo(shape)));
                reader.remove(shape).block();
                cluster.advance(ofSeconds(1));
                assertThat(topics.get(writer).size()).isZero();
            }
        }
    }

    @SuppressWarnings("unchecked") // the topic holds objects of the format's type only
    private static Topic<Object, Object> open(GossipNode node, JsonFormat<?> format) {
        Codec<Object> codec = new Codecs.Json<>(new CheckedJson<>((JsonFormat<Object>) format, false));
        return node.topic(TopicSpec.of("t", codec, codec));
    }

    @Test
    void keysAndValuesThatEarlierVersionsHaveStoredAreFound() {
        assertThat(Jackson2Format.standard(Day.class).otherEncodingsOf(new Day(new Date(0))))
                .contains("{\"day\":\"1970-01-01T00:00:00.000Z\"}".getBytes(StandardCharsets.UTF_8));
        assertThat(Jackson2Format.standard(TwoConstructors.class).write(new TwoConstructors("a", "b")))
                .asString()
                .isEqualTo("{\"id\":\"b\",\"tenant\":\"a\"}");
        byte[] ofJackson219 = "{\"ETag\":\"abc\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(Jackson2Format.standard(Tagged.class).read(ofJackson219).getETag())
                .isEqualTo("abc");
        assertThat(Jackson3Format.standard(Tagged.class).read(ofJackson219).getETag())
                .isEqualTo("abc");
        assertThat(Jackson3Format.standard(Tagged.class).otherEncodingsOf(new Tagged().setETag("abc")))
                .contains(ofJackson219);
    }

    static Stream<Object> lossyShapes() {
        return Stream.of(
                new WithDefaults(5),
                new Zoned(Instant.EPOCH.atZone(ZoneId.of("Europe/Paris"))),
                new Bits(BitSet.valueOf(new long[] {5})),
                new Hidden().with("s"),
                new Base(new Hidden()),
                new Untyped(new UUID(1, 2)),
                new HashMap<>(Map.of("at", Instant.EPOCH)));
    }

    @ParameterizedTest
    @MethodSource("lossyShapes")
    void aTypeThatIsReadBackDifferentlyIsDetected(Object shape) {
        assertThat(survives(shape.getClass(), shape)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void otherTypesCauseNoWarning(Object shape) {
        assertThat(survives(shape.getClass(), shape)).isTrue();
    }

    private static <T> boolean survives(Class<T> type, Object shape) {
        return CheckedJson.survives(Jackson3Format.standard(type), type.cast(shape));
    }

    @Test
    void viewsShowChangesThatEqualsIgnores() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, Entity> topic =
                    cluster.node("n1").topic(TopicSpec.of("t", Codec.utf8(), Codec.json(Entity.class)));
            View<String, Entity> view = topic.view();
            List<Flux<?>> streams = List.of(
                    view.states(),
                    view.value("k"),
                    view.diffs(Duration.ZERO),
                    view.top(1, Map.Entry.comparingByKey()),
                    view.countBy((key, entity) -> entity.state).states(),
                    view.groupBy((key, entity) -> 1).value(1),
                    view.indexBy((key, entity) -> 1).get(1).overlay(view).states(),
                    view.join(view, (key, entity) -> key, (one, other) -> Map.of(Set.of(one), Optional.of(other)))
                            .states(),
                    view.mapValues((key, entity) -> entity.state)
                            .mapValues((key, state) -> new Entity().in(state))
                            .states());
            topic.put("k", new Entity()).block();
            List<List<Object>> seen = streams.stream()
                    .map(stream -> {
                        List<Object> elements = new ArrayList<>();
                        stream.subscribe(elements::add);
                        return elements;
                    })
                    .toList();
            List<Object> unchanged = new ArrayList<>();
            view.mapValues((key, entity) -> new Entity()).states().subscribe(unchanged::add);
            cluster.advance(ofSeconds(1));
            topic.put("k", new Entity().in("down")).block();
            cluster.advance(ofSeconds(1));
            assertThat(seen).allSatisfy(elements -> assertThat(elements).hasSize(2));
            assertThat(unchanged).hasSize(1);
        }
    }
}
