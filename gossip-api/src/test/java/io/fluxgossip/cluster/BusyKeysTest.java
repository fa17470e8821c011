package io.fluxgossip.cluster;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** What overwritten keys do to repairs and conflicts. {@code BusyStorm} checks that the repairs succeed. */
class BusyKeysTest {

    private static final TopicSpec<String, String> PRICES =
            TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).mode(Mode.async(ofSeconds(1)));

    private final MeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(4, TestSeeds.one(), node -> node.meters(meters));

    private final List<Topic<String, String>> copies = cluster.topics(PRICES);
    private final MessageTally tally = new MessageTally(message -> 1);
    private final Random random = new Random(TestSeeds.one());

    @BeforeEach
    void start() {
        cluster.add("other");
        cluster.latency(ofMillis(25)).advance(ofSeconds(15));
        cluster.hooks().onMessage(tally);
    }

    private void write(Duration time, int pauseMillis) {
        for (long millis = 0; millis < time.toMillis(); millis += pauseMillis) {
            copies.get(random.nextInt(3))
                    .put("k" + random.nextInt(20), "v" + millis)
                    .block();
            cluster.advance(ofMillis(pauseMillis));
        }
    }

    private long sketches() {
        return tally.messages(Message.StateSketchRequest.class);
    }

    @Test
    void completeLeaveAndCrashOfAnotherServiceStartNoAudit() {
        cluster.crash("other");
        cluster.node("n4").leave().subscribe();

        write(ofSeconds(30), 2);

        assertThat(sketches()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostHolderCausesAuditsAtDoublingDistances(boolean crashes) {
        write(ofSeconds(1), 2);
        if (crashes) {
            cluster.crash("n4");
        } else {
            copies.get(3).put("last", "v").block();
            cluster.node("n4").leave(ofMillis(40)).onErrorComplete().subscribe();
        }

        write(ofSeconds(30), 2);

        assertThat(sketches()).isEqualTo(3L * List.of(4, 8, 16).size());
    }

    @Test
    void auditsOfManyBusyKeysDoNotTransferTheLargeValuesBesideThem() {
        for (int number = 0; number < 100; number++) {
            copies.get(0).put("large" + number, "x".repeat(50_000)).block();
        }
        cluster.runUntilConverged();
        tally.reset();
        cluster.crash("n4");

        for (int millis = 0; millis < 20_000; millis++) {
            copies.get(random.nextInt(3))
                    .put("k" + random.nextInt(200), "v" + millis)
                    .block();
            cluster.advance(ofMillis(1));
        }

        assertThat(sketches()).isPositive();
        assertThat(tally.messages(Message.StateRequest.class)).isZero();
    }

    @Test
    @Tag("slow")
    void sketchesThatRepairNothingAreNoDivergences() {
        cluster.latency(ofMillis(150));
        copies.get(0).switchTo(Mode.async(ofMillis(200)), Scope.CLUSTER).block();
        copies.get(1).converged().subscribe();

        write(ofMinutes(3), 50);

        assertThat(sketches()).isPositive();
        assertThat(meters.get(GossipMeter.DIVERGENCES.meterName()).meters())
                .allMatch(meter -> meter.measure().iterator().next().getValue() == 0);
    }

    @Test
    void conflictsMissWhatASecondWriteOrADeleteHasReplaced() {
        List<String> conflicts = new ArrayList<>();
        copies.get(0).conflicts().subscribe(conflict -> conflicts.add(conflict.key()));
        cluster.partition("n1");
        copies.get(0)
                .putAll(Map.of("once", "lost", "twice", "lost", "deleted", "lost"))
                .block();
        for (String key : List.of("once", "twice", "twice")) {
            cluster.advance(ofMillis(100));
            copies.get(1).put(key, "won").block();
        }
        copies.get(1).remove("deleted").block();

        cluster.heal();
        cluster.runUntilConverged();

        assertThat(conflicts).containsExactly("once");
    }

    @Test
    void lostExchangeTimesOutAlthoughPushesArriveInPartsOnAFastLine() {
        List<Topic<String, String>> pushed = cluster.topics(TopicSpec.of("pushed", Codec.utf8(), Codec.utf8()));
        cluster.bandwidth("n2", 125_000_000).advance(ofSeconds(5));
        Flux.interval(ofMillis(200), cluster.scheduler())
                .concatMap(tick -> pushed.get(1).put("k" + tick, "x".repeat(5_000)))
                .onErrorComplete()
                .subscribe();

        cluster.loss(1);
        pushed.get(0).staleAfter(ofSeconds(30), Ack.holders()).subscribe();
        cluster.advance(ofMillis(10));
        cluster.loss(0);
        List<String> asked = new ArrayList<>();
        cluster.hooks().onMessage((from, to, message) -> {
            if (from.equals("n1") && message instanceof Message.Exchange) {
                asked.add(to);
            }
        });

        assertThat(cluster.runUntil(() -> asked.contains("n2"))).isBetween(ofSeconds(1), ofSeconds(10));
    }
}
