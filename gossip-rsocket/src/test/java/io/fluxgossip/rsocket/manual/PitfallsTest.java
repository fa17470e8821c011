package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Shows the behaviour of which the reference warns. */
class PitfallsTest extends PageExamples {

    /** The type of the elements in one version of an application. */
    record Host(String name) {}

    /** The type of the elements in the next version. */
    record LaterHost(String name) {
        public boolean isLocal() {
            return name.equals("localhost");
        }
    }

    @Test
    void sweepAndUnchangedUpdateKeepUnseenWrites() {
        List<Topic<String, String>> copies = texts("flags");
        Topic<String, String> flags = copies.get(0);
        flags.putAll(Map.of("search", "beta", "sale", "off", "chat", "off")).block();
        flags.switchTo(Mode.async(ofMinutes(1)), Scope.CLUSTER)
                .then(flags.ready())
                .subscribe();
        pass(ofSeconds(5));
        copies.get(1).putAll(Map.of("sale", "on", "chat", "on")).block();
        pass(ofMillis(5));

        Flux<Version> sweep = Flux.fromIterable(flags.snapshot().keySet())
                .filter(flag -> "beta".equals(flags.get(flag)))
                .concatMap(flag -> flags.update(flag, value -> "beta".equals(value) ? "on" : value), 0);
        sweep.then(flags.update("chat", value -> value)).block();
        cluster.runUntilConverged();

        assertThat(copies.get(1).snapshot()).isEqualTo(Map.of("search", "on", "sale", "on", "chat", "on"));
    }

    @Test
    void removeMissesAnElementWhoseRecordHasGainedAGetter() {
        node.topic(TopicSpec.set("hosts", Codec.utf8(), Codec.json(Host.class)))
                .add("eu", new Host("a"))
                .block();
        SetTopic<String, LaterHost> later =
                cluster.node("n2").topic(TopicSpec.set("hosts", Codec.utf8(), Codec.json(LaterHost.class)));
        cluster.runUntil(later.ready().toFuture()::isDone);

        later.remove("eu", new LaterHost("a")).block();

        assertThat(later.elements("eu")).containsExactly(new LaterHost("a"));
    }

    @Test
    void localSwitchDoesNotSlowWhatTheNodeReceives() {
        List<Topic<String, String>> copies = texts("flags");
        copies.get(0).switchTo(Mode.async(ofMinutes(1)), Scope.LOCAL).block();

        copies.get(1).put("search", "on").block();
        pass(ofMillis(10));

        assertThat(copies.get(0).get("search")).isEqualTo("on");
    }

    @Test
    void longStopOfAllNodesKeepsASwitchAndTheValues() {
        TopicSpec<String, String> spec =
                TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable();
        MemoryStorage disks = new MemoryStorage(1);
        try (SimulatedCluster pair = SimulatedCluster.of(2, 1, settings -> settings.storage(disks))) {
            Topic<String, String> flags = pair.topics(spec).get(0);
            flags.put("search", "on")
                    .then(flags.switchTo(Mode.async(ofSeconds(1)), Scope.CLUSTER))
                    .subscribe();
            pair.advance(ofSeconds(10));
            List.of("n1", "n2").forEach(pair::crash);
            pair.advance(ofHours(60));

            for (String name : List.of("n1", "n2")) {
                pair.restart(name).topic(spec);
                pair.advance(ofMinutes(3));
            }

            assertThat(pair.topics(spec)).allMatch(copy -> !copy.mode().pushes() && copy.containsKey("search"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:7400,b:7400", "a:7400, b:7400", "a:7400 b:7400", "a:7400;b:7400", "[::1]:7400,b:7400"})
    void seedsInOneTextAreRefusedWithThatCause(String seeds) {
        assertThatThrownBy(() -> Seeds.fixed(seeds)).hasMessageContaining("several addresses in one text");
    }
}
