package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Timestamp;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Runs the examples of codecs and of a constructor that rejects a missing field. */
class CodecsPageTest extends PageExamples {

    private record Price(long cents) {}

    private record Quote(
            String symbol, String exchange, String currency, long bid, long ask, long volume, String state) {}

    /** Refuses a value without a name. */
    // docs begin
    record Article(String name) {
        Article {
            Objects.requireNonNull(name, "name");
        }
    }
    // docs end

    /** Deflates values with a dictionary. */
    // docs begin
    record Deflating<T>(Codec<T> plain, Bytes sample, int maxBytes) implements Codec<T> {

        @Override
        public Bytes encode(T value) {
            Bytes whole = plain.encode(value);
            if (whole.size() > maxBytes) {
                throw new IllegalArgumentException("the value has " + whole.size() + " bytes, limit " + maxBytes);
            }
            Deflater deflater = new Deflater(Deflater.BEST_SPEED, /* nowrap= */ true);
            try {
                deflater.setDictionary(sample.toArray());
                deflater.setInput(whole.toArray());
                deflater.finish();
                byte[] packed = new byte[whole.size() + whole.size() / 8 + 64];
                return Bytes.wrap(Arrays.copyOf(packed, deflater.deflate(packed)));
            } finally {
                deflater.end();
            }
        }

        @Override
        public T decode(Bytes packed) {
            Inflater inflater = new Inflater(/* nowrap= */ true);
            try {
                inflater.setDictionary(sample.toArray());
                inflater.setInput(packed.toArray());
                byte[] whole = new byte[maxBytes + 1];
                int size = inflater.inflate(whole);
                if (!inflater.finished() || size > maxBytes) {
                    throw new IllegalArgumentException("the value is cut off, or has more than " + maxBytes + " bytes");
                }
                return plain.decode(Bytes.wrap(Arrays.copyOf(whole, size)));
            } catch (DataFormatException failure) {
                throw new IllegalArgumentException("the value is not deflated", failure);
            } finally {
                inflater.end();
            }
        }
    }
    // docs end

    private static Codec<Quote> deflating() {
        // docs begin
        Bytes sample = Bytes.utf8("""
            {"symbol":"ABCD","exchange":"XETRA","currency":"EUR","bid":10250,"ask":10260,\
            "volume":1200,"state":"TRADING"}\
            """);
        Codec<Quote> quotes = new Deflating<>(Codec.json(Quote.class), sample, 4_096);
        // docs end
        return quotes;
    }

    private static Quote quote(SplittableRandom random) {
        long bid = random.nextInt(100, 100_000);
        return new Quote(
                random.ints(4, 'A', 'Z' + 1).mapToObj(Character::toString).collect(Collectors.joining()),
                List.of("XETRA", "NYSE", "LSE").get(random.nextInt(3)),
                List.of("EUR", "USD", "GBP").get(random.nextInt(3)),
                bid,
                bid + random.nextInt(1, 50),
                random.nextInt(100_000),
                "TRADING");
    }

    @Test
    void valuesAreStoredAsJson() {
        // docs begin
        TopicSpec<String, Price> prices = TopicSpec.of("prices", Codec.utf8(), Codec.json(Price.class));
        // docs end

        node.topic(prices).put("tea", new Price(250)).block();

        assertThat(node.topic(prices).get("tea")).isEqualTo(new Price(250));
    }

    @Test
    void valueWithoutTheNewFieldIsUnreadable() {
        Codec<Article> codec = Codec.json(Article.class);

        assertThatThrownBy(() -> codec.decode(Bytes.utf8("{}"))).hasStackTraceContaining("name");
    }

    @Test
    void quotesShrinkAsThePageSays() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<Quote> quotes = Stream.generate(() -> quote(random)).limit(1_000).toList();
        ToLongFunction<Codec<Quote>> meanBytes = codec -> Math.round(
                quotes.stream().mapToInt(quote -> codec.encode(quote).size()).sum() / 1_000.0);
        Codec<Quote> codec = deflating();

        assertThat(quotes).allMatch(quote -> codec.decode(codec.encode(quote)).equals(quote));
        assertThat(Files.readString(Path.of("../docs/codecs.md")).lines().filter(line -> line.contains("shrink from")))
                .singleElement()
                .asString()
                .contains("from " + meanBytes.applyAsLong(Codec.json(Quote.class)) + " B to "
                        + meanBytes.applyAsLong(codec) + " B");
    }

    @Test
    void anyBytesUpToTheLimitSurviveAndOthersAreRefused() {
        Bytes sample = Bytes.utf8("sample");
        Codec<byte[]> codec = new Deflating<>(Codec.bytes(), sample, 4_096);
        for (int size : List.of(0, 1, 100, 4_096)) {
            byte[] noise = new byte[size];
            new SplittableRandom(size).nextBytes(noise);
            assertThat(codec.decode(codec.encode(noise))).isEqualTo(noise);
        }

        Bytes tooLarge = new Deflating<>(Codec.bytes(), sample, 1 << 20).encode(new byte[1 << 20]);
        assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(new byte[4_097]));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(tooLarge));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(tooLarge.first(3)));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(Bytes.wrap(new byte[] {-1, -1})));
    }

    /** A value with subtypes. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment {
        /** Paid at once. */
        record Card(String number) implements Payment {}

        /** Paid within some days. */
        record Invoice(int days) implements Payment {}
    }

    private <T> void assertReplicates(Codec<T> codec, T value) {
        List<Topic<String, T>> copies =
                cluster.topics(TopicSpec.of(value.getClass().getSimpleName(), Codec.utf8(), codec));
        copies.get(0).put("k", value).block();
        cluster.runUntilConverged();
        assertThat(copies.get(1).get("k")).isEqualTo(value);
    }

    @Test
    void genericSealedProtobufAndJackson2ValuesReachAnotherNode() {
        ObjectMapper mapper = new ObjectMapper();
        Codec<List<Price>> lists = Codec.json(JsonMapper.shared(), new TypeReference<>() {});
        Codec<Timestamp> times = Codec.of(Timestamp::toByteArray, Timestamp::parseFrom);
        Codec<Price> prices = Codec.of(mapper::writeValueAsBytes, json -> mapper.readValue(json, Price.class));

        assertReplicates(lists, List.of(new Price(250)));
        assertReplicates(Codec.json(Payment.class), new Payment.Card("4"));
        assertReplicates(times, Timestamp.getDefaultInstance());
        assertReplicates(prices, new Price(250));
        assertThat(Codec.json(Payment.class).encode(new Payment.Invoice(30)).toUtf8())
                .isEqualTo("{\"@type\":\"Invoice\",\"days\":30}");
    }

    @Test
    void codecOfFunctionsCopiesArraysAndReportsFailures() {
        byte[] reused = {-1};
        Topic<String, Timestamp> topic =
                node.topic(TopicSpec.of("t", Codec.utf8(), Codec.<Timestamp>of(time -> reused, Timestamp::parseFrom)));

        topic.put("k", Timestamp.getDefaultInstance()).block();
        reused[0] = 0;

        assertThat(Objects.requireNonNull(topic.entry("k")).value()).isEqualTo(Bytes.wrap(new byte[] {-1}));
        assertThatThrownBy(() -> topic.get("k"))
                .isInstanceOf(CodecException.class)
                .hasRootCauseInstanceOf(IOException.class);
    }

    /** The type of a codec. */
    static class Offer {
        public String article = "secret";
    }

    /** A subclass whose field that codec loses. */
    static final class Discount extends Offer {
        public int percent = 30;
    }

    private record Session(Map<String, Object> attributes) {}

    private record Visit(String page, List<Session> sessions) {}

    private record Query(Set<String> words) {}

    /** Parent and child hash each other, as generated methods often do. */
    static final class Part {
        @JsonManagedReference
        public Set<Part> children = new HashSet<>();

        @JsonBackReference
        public @Nullable Part parent;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Part part && children.equals(part.children) && Objects.equals(parent, part.parent);
        }

        @Override
        public int hashCode() {
            return Objects.hash(children, parent);
        }
    }

    @Test
    void valueWhoseHashCodeIsCyclicIsAccepted() {
        Part whole = new Part();
        Part child = new Part();
        whole.children.add(child);
        child.parent = whole;

        assertThat(Codec.strictJson(Part.class).encode(whole).toUtf8()).isEqualTo("{\"children\":[{\"children\":[]}]}");
    }

    @Test
    void subclassWithPropertiesOfItsOwnIsRefused() {
        assertThatThrownBy(() -> Codec.json(Offer.class).encode(new Discount()))
                .hasMessageContainingAll("percent", "@JsonTypeInfo");
    }

    @Test
    void jsonCodecsWarnOnceOfTheFirstPropertyThatDiffers() {

        Session session = new Session(Map.of("secret", 5L));
        try (LogLines lines = new LogLines()) {
            Codec.strictJson(Session.class).encode(session);
            Codec.json(Visit.class).encode(new Visit("secret", List.of(session)));
            Codec.strictJson(Query.class).encode(new Query(new LinkedHashSet<>(List.of("b", "a"))));

            assertThat(lines.warnings())
                    .allSatisfy(line -> assertThat(line).contains("codecs.md").doesNotContain("secret"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("Session differs in 'attributes'"),
                            line -> assertThat(line).contains("Visit differs in 'sessions.attributes'"));
        }
    }

    /** Spring lists the methods of each bean, and those of a codec name classes of Jackson 3. */
    @Test
    void codecAsABeanFailsWithoutJackson3AsTroubleshootingSays() throws IOException {
        URL[] library = Stream.of(Bytes.class, Codec.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader withoutJackson = new URLClassLoader(library, null)) {
            assertThatThrownBy(
                            () -> ReflectionUtils.getDeclaredMethods(withoutJackson.loadClass(Codec.class.getName())))
                    .hasStackTraceContaining("NoClassDefFoundError: tools/jackson/");
        }
        assertThat(Path.of("../docs/troubleshooting.md")).content().contains("NoClassDefFoundError: tools/jackson/");
    }

    @Test
    void viewEmitsAnotherOrderOfAListButNotOfAMap() {
        Topic<String, String> orders = texts("orders").get(0);
        orders.put("k", "a,b").block();
        View<String, List<String>> lists = orders.view().mapValues((key, text) -> List.of(text.split(",", -1)));
        List<?> ofLists = elementsOf(lists.states());
        List<?> ofMaps = elementsOf(lists.mapValues((key, list) -> list.stream()
                        .collect(Collectors.toMap(name -> name, String::length, Integer::sum, LinkedHashMap::new)))
                .states());

        orders.put("k", "b,a").block();
        pass(Duration.ofSeconds(1));

        assertThat(ofLists).hasSize(2);
        assertThat(ofMaps).hasSize(1);
    }
}
