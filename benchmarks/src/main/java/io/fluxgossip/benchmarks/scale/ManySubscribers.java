package io.fluxgossip.benchmarks.scale;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** A single node whose topics have many subscribers of keys that are not written. */
public final class ManySubscribers {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int WRITES = 5_000;
    private static final int KEYS = 100;
    private static final int TURNS = 11;

    /**
     * The time of a write with subscribers of other keys or prefixes, as a multiple of that without subscribers.
     *
     * @param what the kind of subscription
     */
    public record OthersRow(int subscribers, String what, double times) {}

    private ManySubscribers() {}

    /** Writes to a topic with such subscribers and to one without any, in turn. */
    static List<OthersRow> measureOthers(int subscribers) {
        GossipNode node = RSocketGossip.cluster("benchmark").startNow(LIMIT);
        try {
            Topic<String, String> none = topic(node, "none");
            Topic<String, String> keys = topic(node, "keys");
            Topic<String, String> prefixes = topic(node, "prefixes");
            for (int subscriber = 0; subscriber < subscribers; subscriber++) {
                keys.value("other-" + subscriber).subscribe();
                prefixes.changes(Watch.prefix("other-" + subscriber)).subscribe();
            }
            return List.of(
                    new OthersRow(subscribers, "other keys", times(keys, none)),
                    new OthersRow(subscribers, "other prefixes", times(prefixes, none)));
        } finally {
            node.dispose();
        }
    }

    private static Topic<String, String> topic(GossipNode node, String name) {
        return node.topic(TopicSpec.of(name, Codec.utf8(), Codec.utf8()));
    }

    /** Returns the median ratio of the write times of two topics, after as many warm-up turns as measured ones. */
    private static double times(Topic<String, String> topic, Topic<String, String> other) {
        double[] ratios = new double[TURNS];
        for (int turn = -TURNS; turn < TURNS; turn++) {
            double with = millis(topic);
            double without = millis(other);
            if (turn >= 0) {
                ratios[turn] = with / without;
            }
        }
        Arrays.sort(ratios);
        return ratios[TURNS / 2];
    }

    private static double millis(Topic<String, String> topic) {
        Work work = new Work();
        write(topic, work);
        return work.take().millis();
    }

    private static void write(Topic<String, String> topic, Work work) {
        for (int write = 0; write < WRITES; write++) {
            String key = "key-" + write % KEYS;
            work.measure(() -> topic.put(key, "value").block(LIMIT));
        }
    }
}
