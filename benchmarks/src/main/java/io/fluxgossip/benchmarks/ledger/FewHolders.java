package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster.Counts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Scenarios with topics that three members hold, beside one that all hold. */
final class FewHolders {

    private static final int HOLDERS = 3;

    private FewHolders() {}

    /** Three members open a topic and write to it, 2 s apart, and then close it in the same way. Counts these 12 s. */
    static void openAndClose(MeteredCluster cluster) {
        cluster.settle(node -> node.topic(spec("state")));
        cluster.run(12);
        long idleMessages = cluster.total(Counts::messages);
        cluster.begin();
        List<Topic<String, Sample>> topics = new ArrayList<>();
        double slowest = 0;
        for (int i = 1; i <= HOLDERS; i++) {
            Topic<String, Sample> topic =
                    cluster.nodes().get(i * cluster.size() / HOLDERS - 1).topic(spec("room"));
            topics.add(topic);
            slowest = Math.max(slowest, cluster.millisUntil(topic.ready().toFuture()::isDone));
            topic.put("key-" + i, new Sample("key-" + i, i, 64)).subscribe();
            cluster.runTo(2 * i);
        }
        for (Topic<String, Sample> topic : topics) {
            topic.leave().subscribe();
            cluster.run(2);
        }
        cluster.record("millis-until-ready", slowest);
        cluster.record(
                "extra-messages-per-holder-and-member",
                (cluster.total(Counts::messages) - idleMessages) / (HOLDERS * (cluster.size() - 1.0)));
    }

    /**
     * The youngest member holds some topics, each with two other members. Each topic is written 30 times, about 3 s
     * apart, by its holders in turn.
     */
    static void staleness(MeteredCluster cluster, Mode mode, int topicCount) {
        cluster.settle(node -> node.topic(spec("state")));
        Staleness staleness = new Staleness(cluster::seconds);
        int others = cluster.size() - 1;
        List<List<Topic<String, Sample>>> rooms = new ArrayList<>();
        for (int room = 0; room < topicCount; room++) {
            TopicSpec<String, Sample> spec = spec("room-" + room).mode(mode);
            rooms.add(IntStream.of(others, (2 * room + 4) % others, (2 * room + 5) % others)
                    .mapToObj(index -> cluster.nodes().get(index).topic(spec))
                    .toList());
            for (Topic<String, Sample> topic : rooms.get(room)) {
                Staleness.Subscriber subscriber = staleness.subscriber(spec.name()::equals);
                Sample.putBy(topic.changes()).subscribe(sample -> subscriber.shows(sample.key(), sample.number()));
            }
        }
        cluster.run(70);
        cluster.begin();
        for (int number = 1; number <= 30; number++) {
            for (List<Topic<String, Sample>> holders : rooms) {
                Topic<String, Sample> topic = holders.get(number % HOLDERS);
                staleness.written(topic.name(), number);
                topic.put(topic.name(), new Sample(topic.name(), number, 64)).subscribe();
            }
            cluster.run(3.1);
        }
        cluster.record("staleness-millis", 1_000 * staleness.longestSeconds());
    }

    private static TopicSpec<String, Sample> spec(String name) {
        return TopicSpec.of(name, Codec.utf8(), Sample.CODEC);
    }
}
