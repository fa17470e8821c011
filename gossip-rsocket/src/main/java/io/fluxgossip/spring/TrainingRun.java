package io.fluxgossip.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import java.time.Duration;
import java.util.UUID;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import reactor.util.Loggers;

/** The library's part in a run in which Spring only creates the beans and then halts, to write an AOT cache. */
final class TrainingRun {

    /** Number of updates after which the cache has their methods as hot, so a later start compiles them early. */
    private static final int UPDATES = 2_000;

    /** Longest wait for the start of a node, and for one update. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private record Sample(String text) {}

    private TrainingRun() {}

    static boolean isActive() {
        return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
    }

    /**
     * Sends updates between two temporary nodes. They listen on free ports of loopback, and have a random key and none
     * of the application's settings. A failure is only logged, since a build may have to run without sockets.
     */
    static void sendUpdates() {
        RSocketGossip cluster = RSocketGossip.cluster("training")
                .secret(Keyring.of(UUID.randomUUID().toString()));
        TopicSpec<String, Sample> spec = TopicSpec.of("training", Codec.utf8(), codec());
        try (GossipNode first = cluster.name("first").startNow(LIMIT);
                GossipNode second = cluster.name("second")
                        .seeds(Seeds.fixed(first.address()))
                        .startNow(LIMIT)) {
            Topic<String, Sample> writer = first.topic(spec);
            Topic<String, Sample> reader = second.topic(spec);
            reader.changes().subscribe();
            for (int update = 0; update < UPDATES; update++) {
                writer.put("key", new Sample("value " + update))
                        .flatMap(reader::await)
                        .block(LIMIT);
            }
            writer.remove("key").block(LIMIT);
        } catch (RuntimeException failure) {
            Loggers.getLogger(GossipNode.class)
                    .warn(
                            "the training of updates on loopback has failed, so the AOT cache will not speed them up",
                            failure);
        }
    }

    /** Returns JSON if the application has Jackson, whose classes would otherwise delay the first update. */
    private static Codec<Sample> codec() {
        try {
            return Codec.json(Sample.class);
        } catch (IllegalStateException withoutJackson) {
            return Codec.of(sample -> sample.text().getBytes(UTF_8), bytes -> new Sample(new String(bytes, UTF_8)));
        }
    }
}
