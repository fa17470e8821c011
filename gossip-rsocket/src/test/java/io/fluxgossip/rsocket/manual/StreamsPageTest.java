package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Runs the copies of docs/streams.md. {@link DocsTest} checks that the page shows this code. */
class StreamsPageTest extends PageExamples {

    private final List<Topic<String, String>> sources = texts("flags");
    private final Topic<String, String> flags = sources.get(0);
    private final List<Topic<String, String>> copies =
            cluster.topics(TopicSpec.of("archive", Codec.utf8(), Codec.utf8()).maxKeys(2));
    private final Topic<String, String> archive = copies.get(0);

    @Test
    void oneTopicFeedsAnother() {
        // docs begin
        Flux<Map.Entry<String, String>> puts = flags.changes().handle((change, sink) -> {
            if (change instanceof Change.Put<String, String> put) {
                sink.next(Map.entry(put.key(), put.value()));
            }
        });
        node.singleton("archive")
                .run(stop -> archive.putAll(puts.takeUntilOther(stop)))
                .subscribe();
        // docs end

        expectCopyToResumeAfterARefusal();
        expectQuietLeave();
    }

    @Test
    void topicFollowsAView() {
        Topic<String, String> copy = archive;
        View<String, String> worth = flags.view();
        Disposable copying = node.singleton("copy")
                .run(stop -> copy.mirror(worth.diffs(ofSeconds(1)).takeUntilOther(stop)))
                .subscribe();

        expectCopyToResumeAfterARefusal();
        expectQuietLeave();
        assertThat(copying.isDisposed()).isTrue();
    }

    @Test
    void blockingSubscriberOutlivesARefusedWrite() {
        archive.putAll(Map.of("one", "v", "two", "v")).block();
        flags.changes()
                .subscribe(change ->
                        archive.put("last", change.toString()).onErrorComplete().block());

        pass(ofSeconds(1));
        archive.remove("one").then(flags.put("search", "on")).block();
        pass(ofSeconds(1));

        assertThat(archive.get("last")).contains("search");
        expectQuietLeave();
    }

    private void expectCopyToResumeAfterARefusal() {
        for (String flag : List.of("search", "sale", "one too many")) {
            sources.get(1).put(flag, "on").block();
            pass(ofSeconds(3));
        }
        assertThat(copies.get(1).snapshot()).isEqualTo(Map.of("search", "on", "sale", "on"));

        flags.remove("one too many").then(flags.put("sale", "off")).block();
        pass(ofSeconds(30));
        assertThat(copies.get(1).snapshot()).isEqualTo(Map.of("search", "on", "sale", "off"));
    }

    private void expectQuietLeave() {
        try (LogLines lines = LogLines.ofAll()) {
            Flux.interval(ofMillis(1), cluster.scheduler())
                    .take(500)
                    .concatMap(tick -> sources.get(1).put("sale", "v" + tick))
                    .subscribe();
            node.leave().subscribe();
            pass(ofSeconds(20));

            assertThat(lines.errors()).isEmpty();
        }
    }

    @Test
    void lateClientGetsTheLastConfirmedStateAndABlockedOneHoldsUpNoOther() {
        Flux<Map<String, String>> shared =
                flags.convergedView(Ack.holders()).states().replay(1).refCount();
        Flux<Map<String, String>> forOneClient =
                shared.onBackpressureLatest().publishOn(Schedulers.boundedElastic(), 1);
        CompletableFuture<Boolean> released = new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
        forOneClient.subscribe(state -> released.join());
        for (int number = 1; number <= 5; number++) {
            flags.put("sale", "v" + number).block();
            pass(ofSeconds(1));
        }
        flags.put("sale", "unconfirmed").block();
        List<Map<String, String>> states = new CopyOnWriteArrayList<>();

        forOneClient.subscribe(states::add);
        pass(ofSeconds(1));

        Await.until("two states", () -> states.size() == 2);
        assertThat(states).map(state -> state.get("sale")).containsExactly("v5", "unconfirmed");
        assertThat(released.complete(true)).isTrue();
    }
}
