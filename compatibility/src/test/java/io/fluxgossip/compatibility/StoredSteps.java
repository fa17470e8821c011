package io.fluxgossip.compatibility;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A program for any version that prints the number of stored rows of a plain and of an ordered topic. It then adds to
 * each a batch that needs several records, and a single row. Arguments: the directory, and a prefix for the new keys.
 */
final class StoredSteps {

    static final int ROWS = 1_001;

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private StoredSteps() {}

    public static void main(String... args) {
        try (GossipNode node = RSocketGossip.cluster("steps")
                .name("n1")
                .node(spec -> spec.storage(MvStorage.in(Path.of(args[0]))))
                .startNow(LIMIT)) {
            for (TopicSpec<String, String> spec : List.of(
                    TopicSpec.of("plain", Codec.utf8(), Codec.utf8()),
                    TopicSpec.of("ordered", Codec.utf8(), Codec.utf8()).ordered())) {
                Topic<String, String> topic = node.topic(spec.durable());
                topic.ready().block(LIMIT);
                System.out.println(spec.name() + ": " + topic.size());
                topic.putAll(IntStream.range(1, ROWS)
                                .boxed()
                                .collect(Collectors.toMap(row -> args[1] + row, _ -> "x".repeat(1_000))))
                        .then(topic.put(args[1], "single"))
                        .block(LIMIT);
            }
        }
    }
}
