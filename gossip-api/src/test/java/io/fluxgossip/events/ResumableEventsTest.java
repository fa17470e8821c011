package io.fluxgossip.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** A resumable stream that is cancelled from another thread delivers each event once. */
class ResumableEventsTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    @Test
    void eventThatIsBeingDecodedAtTheCancellationGoesToTheNextSubscriberOnly() {
        CompletableFuture<Void> isDecoding = new CompletableFuture<>();
        CompletableFuture<Void> mayContinue = new CompletableFuture<>();
        Codec<String> pausing = new Codec<>() {
            @Override
            public Bytes encode(String text) {
                return Bytes.utf8(text);
            }

            @Override
            public String decode(Bytes bytes) {
                if (isDecoding.complete(null)) {
                    mayContinue.join();
                }
                return bytes.toUtf8();
            }
        };
        try (GossipNode node = TestNodes.start(Schedulers.boundedElastic())) {
            EventTopic<String> topic = node.topic(TopicSpec.events("t", pausing));
            Flux<String> resumable = topic.resumable().map(event -> ((Event.Received<String>) event).payload());
            List<String> received = new CopyOnWriteArrayList<>();
            Disposable first = resumable.subscribe(received::add);
            topic.publishAll(Flux.just("1", "2", "3")).block(LIMIT);
            Mono.fromFuture(isDecoding).block(LIMIT);

            first.dispose();

            StepVerifier.create(resumable)
                    .expectNext("1", "2", "3")
                    .then(() -> mayContinue.complete(null))
                    .expectNoEvent(Duration.ofMillis(100))
                    .then(() -> topic.publish("4").block(LIMIT))
                    .expectNext("4")
                    .thenCancel()
                    .verify(LIMIT);
            assertThat(received).isEmpty();
        }
    }
}
