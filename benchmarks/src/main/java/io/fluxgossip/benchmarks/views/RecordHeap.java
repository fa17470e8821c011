package io.fluxgossip.benchmarks.views;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;

/**
 * The heap of a topic of JSON records with text keys, alone and with one {@code countBy}. A view keeps each row
 * decoded, which takes much more for a record than for the numbers of {@link ViewCosts}.
 */
public record RecordHeap(int keys, int valueBytes, long topicBytes, long withViewBytes) {

    /** A value with several short texts. */
    record Session(
            String user,
            String email,
            String room,
            String device,
            String address,
            String locale,
            List<String> roles,
            long since) {

        static Session of(int number) {
            String user = "user-" + (1_000_000 + number);
            return new Session(
                    user,
                    user + "@mail.example.org",
                    "room-" + number % 1_000,
                    "Firefox 140 on GNU/Linux x86_64",
                    "192.0.2." + number % 250,
                    "en-GB",
                    List.of("member", "editor"),
                    1_767_225_600_000L + number);
        }
    }

    public static RecordHeap measure(int keys) {
        Codec<Session> json = Codec.json(Session.class);
        int valueBytes = json.encode(Session.of(keys - 1)).size();
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, Session> topic = cluster.node("n1")
                    .topic(TopicSpec.of("sessions", Codec.utf8(), json).maxKeys(keys));
            long empty = Heap.reachableBytes();
            topic.putAll(Flux.range(0, keys).map(key -> Map.entry("session-" + key, Session.of(key))))
                    .block();
            cluster.advance(Duration.ofSeconds(15));
            long filled = Heap.reachableBytes();
            topic.view().countBy((id, session) -> session.room()).states().subscribe();
            cluster.advance(Duration.ofSeconds(1));
            return new RecordHeap(keys, valueBytes, filled - empty, Heap.reachableBytes() - empty);
        }
    }
}
