package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Test;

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
        assertThat(Files.readString(Path.of("../docs/reference/codecs.md"))
                        .lines()
                        .filter(line -> line.contains("shrink from")))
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
}
