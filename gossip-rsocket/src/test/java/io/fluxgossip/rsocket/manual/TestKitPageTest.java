package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Health;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Runs the examples of docs/testing.md. */
@Isolated("replaces Reactor's schedulers")
class TestKitPageTest extends PageExamples {

    private final List<Topic<String, String>> copies = texts("flags");
    private final Topic<String, String> writer = copies.get(0);
    private final Topic<String, String> reader = copies.get(1);

    @Test
    void stepsAdvanceTheCluster() {
        // docs begin
        StepVerifier.create(reader.view().value("sale"))
                .then(() -> cluster.advance(ofSeconds(1)))
                .expectNext(Optional.empty())
                .then(() -> writer.put("sale", "on").block())
                .then(() -> cluster.advance(ofSeconds(1)))
                .expectNext(Optional.of("on"))
                .thenCancel()
                .verify(ofSeconds(5));
        // docs end
    }

    @Test
    void timeRunsByItself() {
        // docs begin
        Disposable clock = cluster.runByItself();
        StepVerifier.create(writer.put("sale", "on", Put.heldBy(Ack.holders(), ofSeconds(5))))
                .expectNextCount(1)
                .expectComplete()
                .verify(ofSeconds(20));
        clock.dispose();
        // docs end
    }

    @Test
    void virtualTimeOfReactorDoesNotAdvanceTheCluster() {
        StepVerifier waiting = StepVerifier.withVirtualTime(() -> reader.converged(Ack.holders()))
                .thenAwait(ofMinutes(1))
                .expectNextCount(1)
                .thenCancel();

        assertThatThrownBy(() -> waiting.verify(ofMillis(200))).hasMessageContaining("timed out");
    }

    @Test
    void operatorFiresOnTheSchedulerOfTheCluster() {
        // docs begin
        Flux<Optional<String>> sampled =
                reader.view().value("sale").sample(Flux.interval(ofSeconds(10), cluster.scheduler()));
        // docs end
        List<Optional<String>> seen = elementsOf(sampled);

        pass(ofSeconds(10));

        assertThat(seen).containsExactly(Optional.empty());
    }

    @Test
    void operatorOfTheApplicationFiresWithAReplacedScheduler() {
        // docs begin
        Schedulers.Snapshot before = Schedulers.setFactoryWithSnapshot(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int parallelism, ThreadFactory threads) {
                return cluster.scheduler();
            }
        });
        try {
            StepVerifier.create(reader.view().value("sale").sample(ofSeconds(10)))
                    .then(() -> writer.put("sale", "soon").block())
                    .then(() -> cluster.advance(ofSeconds(1)))
                    .then(() -> writer.put("sale", "on").block())
                    .then(() -> cluster.advance(ofSeconds(10)))
                    .expectNext(Optional.of("on"))
                    .thenCancel()
                    .verify(ofSeconds(5));
        } finally {
            Schedulers.resetFrom(before);
        }
        // docs end
    }

    @Test
    void pausedNodeLacksAWrite() {
        // docs begin
        cluster.bandwidth("n2", 125_000).pause("n3", ofSeconds(20));
        // docs end
        writer.put("sale", "on").block();
        pass(ofSeconds(1));

        assertThat(copies).map(copy -> copy.containsKey("sale")).containsExactly(true, true, false);
    }

    @Test
    void fullDiskDegradesItsNode() {
        // docs begin
        MemoryStorage disks = new MemoryStorage(42);
        SimulatedCluster durable = SimulatedCluster.of(3, 42, node -> node.storage(disks));
        disks.full("n1", true);
        disks.crash("n2");
        // docs end
        try (durable) {
            durable.topics(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable())
                    .get(0)
                    .put("sale", "on")
                    .subscribe();
            durable.advance(ofSeconds(5));

            assertThat(durable.node("n1").currentHealth().state()).isEqualTo(Health.State.DEGRADED);
        }
    }
}
