package io.fluxgossip.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.SteppedScheduler;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/**
 * A codec is user code and may throw anything. Checks that the caller receives the failure instead of waiting forever.
 */
class CodecFailureTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** A codec that throws when it decodes the text "poison". */
    private record ThrowingCodec(Supplier<Throwable> thrown) implements Codec<String> {
        @Override
        public Bytes encode(String text) {
            return Bytes.utf8(text);
        }

        @Override
        public String decode(Bytes bytes) {
            String text = bytes.toUtf8();
            if (text.equals("poison")) {
                ThrowingCodec.<RuntimeException>sneak(thrown.get());
            }
            return text;
        }

        @SuppressWarnings("unchecked") // an undeclared checked exception, as Kotlin and Lombok can throw
        private static <T extends Throwable> void sneak(Throwable thrown) throws T {
            throw (T) thrown;
        }
    }

    static Stream<Supplier<Throwable>> whatACodecMayThrow() {
        return Stream.of(
                IllegalStateException::new,
                () -> new IOException("unexpected token"),
                AssertionError::new,
                () -> new NoClassDefFoundError("com/acme/Flag"),
                StackOverflowError::new);
    }

    /** Has a map, whose keys are content too. */
    record Session(Map<String, Device> devices) {}

    /** Has a number where the stored value has a text. */
    record Device(long token) {}

    @Test
    void errorNamesTopicTypePropertyAndKindButNoContent() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1);
                LogLines log = new LogLines()) {

            cluster.node("n1")
                    .topic(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8()))
                    .put("secret-key", "{\"devices\":{\"secret-device\":{\"token\":\"secret-token\"}}}")
                    .block();
            cluster.advance(LIMIT);
            Topic<String, Session> sessions =
                    cluster.node("n2").topic(TopicSpec.of("sessions", Codec.utf8(), Codec.json(Session.class)));
            cluster.advance(LIMIT);

            assertThatThrownBy(() -> sessions.get("secret-key"))
                    .hasMessageContainingAll("'sessions'", "Session", "'devices.token'", "InvalidFormatException")
                    .hasMessageNotContaining("secret");
            assertThat(log.warnings() + " " + cluster.node("n2").currentHealth().reasons())
                    .contains("devices.token")
                    .doesNotContain("secret");
        }
    }

    @ParameterizedTest
    @MethodSource("whatACodecMayThrow")
    void anyThrowableFromCodecFailsEachStreamWithCodecException(Supplier<Throwable> thrown) {
        GossipNode node = TestNodes.start(Schedulers.boundedElastic());
        Topic<String, String> topic = node.topic(
                TopicSpec.of("t", Codec.utf8(), new ThrowingCodec(thrown)).failOnUnreadable());
        for (Flux<?> stream : List.of(topic.changes(), topic.value("k"), topic.states())) {
            topic.put("k", "good").block(LIMIT);
            StepVerifier.create(stream)
                    .expectNextCount(1)
                    .then(() -> topic.put("k", "poison").block(LIMIT))
                    .thenConsumeWhile(change -> change instanceof Change.CaughtUp)
                    .expectErrorSatisfies(failure -> assertThat(failure)
                            .isInstanceOf(CodecException.class)
                            .hasCauseInstanceOf(thrown.get().getClass()))
                    .verify(LIMIT);
        }
        node.dispose();
    }

    /**
     * This happens on an old node in a rolling upgrade, when newer nodes write an enum constant that it does not know.
     */
    @Test
    void unreadableValueIsReportedAndStreamContinues() {
        GossipNode node = TestNodes.start(Schedulers.boundedElastic());
        Topic<String, String> topic =
                node.topic(TopicSpec.of("t", Codec.utf8(), new ThrowingCodec(IllegalArgumentException::new)));
        topic.put("new", "poison").block(LIMIT);
        StepVerifier.create(topic.changes().map(CodecFailureTest::text))
                .expectNext("new is unreadable: poison, was null", "caught up")
                .then(() -> topic.put("new", "1").block(LIMIT))
                .expectNext("new is 1, was null")
                .then(() -> topic.put("new", "poison").block(LIMIT))
                .expectNext("new is unreadable: poison, was 1")
                .then(() -> topic.remove("new").block(LIMIT))
                .expectNext("new is gone, was null")
                .thenCancel()
                .verify(LIMIT);
        topic.put("new", "poison").block(LIMIT);
        topic.put("old", "2").block(LIMIT);
        StepVerifier.create(topic.states().map(Snapshot::entries))
                .expectNext(Map.of("old", "2"))
                .thenCancel()
                .verify(LIMIT);
        StepVerifier.create(topic.value("new"))
                .expectNext(Optional.empty())
                .then(() -> topic.put("new", "3").block(LIMIT))
                .expectNext(Optional.of("3"))
                .thenCancel()
                .verify(LIMIT);
        node.dispose();
    }

    private static String text(Change<String, String> change) {
        return switch (change) {
            case Change.Put<String, String> put -> put.key() + " is " + put.value() + ", was " + put.previous();
            case Change.Removed<String, String> removed -> removed.key() + " is gone, was " + removed.previous();
            case Change.Unreadable<String, String> unreadable ->
                unreadable.key() + " is unreadable: " + unreadable.value() + ", was " + unreadable.previous();
            case Change.CaughtUp<String, String> _ -> "caught up";
        };
    }

    /** Reactor rethrows errors that are fatal to the JVM: the error reaches the thread, and the subscription ends. */
    @Test
    void subscriberThrowingFatalErrorIsRemoved() {
        SteppedScheduler delivery = new SteppedScheduler();
        GossipNode node = TestNodes.start(delivery);
        Topic<String, String> topic = node.topic(TestNodes.SPEC);
        BaseSubscriber<Change<String, String>> broken = new BaseSubscriber<>() {
            @Override
            protected void hookOnNext(Change<String, String> change) {
                throw new NoClassDefFoundError("com/acme/Flag");
            }
        };
        topic.changes().subscribe(broken);
        assertThatThrownBy(delivery::runAll).isInstanceOf(NoClassDefFoundError.class);
        assertThat(((LocalTopic<String, String>) topic).subscriberCount()).isZero();
    }

    /** UTF-8 would encode each lone surrogate as a question mark, so different keys would overwrite each other. */
    @Test
    void textWithHalfASurrogatePairIsRefused() {
        Topic<String, String> topic =
                TestNodes.start(Schedulers.boundedElastic()).topic(TestNodes.SPEC);
        for (String key : List.of("\uD800", "\uDC00", "a\uD83D", "\uDE00\uD83D")) {
            StepVerifier.create(topic.put(key, "v"))
                    .expectErrorSatisfies(failure -> assertThat(failure)
                            .isInstanceOf(CodecException.class)
                            .hasMessageContaining("an incomplete surrogate pair"))
                    .verify(LIMIT);
        }
        topic.put("\uD83D\uDE00", "a whole one").block(LIMIT);
        assertThat(topic.size()).isOne();
    }
}
