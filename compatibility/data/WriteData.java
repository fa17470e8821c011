import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Writes the store files n1.mv and n2.mv with every kind of topic: see README.md. Argument: the directory. */
class WriteData {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Closing the nodes then waits for the disk. */
    private static void awaitEqual(GossipNode first, GossipNode second) throws InterruptedException {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!first.fingerprints().block(LIMIT).equals(second.fingerprints().block(LIMIT))) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("the two nodes still differ after " + LIMIT);
            }
            Thread.sleep(50);
        }
    }

    public static void main(String... args) throws Exception {
        Path directory = Files.createTempDirectory("stores");
        GossipNode first = start(directory, "n1", Seeds.none());
        GossipNode second = start(directory, "n2", Seeds.fixed(first.address().toString()));
        second.topic(plain()).ready().block(LIMIT);
        write(first);
        write(second);
        awaitEqual(first, second);
        for (GossipNode node : new GossipNode[] {first, second}) {
            node.dispose();
            node.onDispose().block(LIMIT);
            String name = node.id().name();
            Files.copy(directory.resolve(name).resolve(name + ".mv"), Path.of(args[0], name + ".mv"));
        }
        System.exit(0);
    }

    private static GossipNode start(Path directory, String name, Seeds seeds) {
        GossipNode node = RSocketGossip.cluster("released")
                .name(name)
                .seeds(seeds)
                .node(spec -> spec.storage(MvStorage.in(directory.resolve(name))))
                .startNow(LIMIT);
        node.topic(plain());
        node.topic(TopicSpec.counter("hits", Codec.utf8()).durable());
        node.topic(TopicSpec.set("tags", Codec.utf8(), Codec.utf8()).durable());
        node.topic(TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()).durable());
        node.topic(TopicSpec.of("scores", Codec.utf8(), Codec.utf8()).merging(Merges.max()).durable());
        return node;
    }

    private static TopicSpec<String, String> plain() {
        return TopicSpec.of("plain", Codec.utf8(), Codec.utf8()).durable();
    }

    private static void write(GossipNode node) {
        String name = node.id().name();
        Topic<String, String> plain = node.topic(plain());
        for (int i = 0; i < 100; i++) {
            plain.put(name + "/" + i, "value " + i).block(LIMIT);
        }
        for (int i = 0; i < 10; i++) {
            plain.remove(name + "/" + i).block(LIMIT);
        }
        plain.put(name + " with a lease", "for a century", Put.expiring(Duration.ofDays(36_500))).block(LIMIT);
        plain.put(name + " over", "soon", Put.expiring(Duration.ofMillis(1))).block(LIMIT);
        plain.put(name + " owned", "as long as " + name + " is there", Put.owned()).block(LIMIT);
        CounterTopic<String> hits = node.topic(TopicSpec.counter("hits", Codec.utf8()).durable());
        hits.add("page", 3).block(LIMIT);
        SetTopic<String, String> tags =
                node.topic(TopicSpec.set("tags", Codec.utf8(), Codec.utf8()).durable());
        tags.add("shop", name).block(LIMIT);
        tags.add("shop", "removed").block(LIMIT);
        tags.remove("shop", "removed").block(LIMIT);
        SiblingsTopic<String, String> carts =
                node.topic(TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()).durable());
        carts.put(name, "apples").block(LIMIT);
        MergingTopic<String, String> scores =
                node.topic(TopicSpec.of("scores", Codec.utf8(), Codec.utf8()).merging(Merges.max()).durable());
        scores.merge("best", name).block(LIMIT);
    }
}
