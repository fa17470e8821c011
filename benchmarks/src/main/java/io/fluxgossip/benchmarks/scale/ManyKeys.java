package io.fluxgossip.benchmarks.scale;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A core with one large topic. Its longest input is measured, since all other inputs wait meanwhile. */
public final class ManyKeys {

    private static final String TOPIC = "topic";
    private static final NodeId SELF = new NodeId("node", 1);
    private static final Bytes VALUE = Bytes.wrap(new byte[64]);
    private static final Duration TTL = Duration.ofSeconds(10);

    private final int keys;
    private final Work work = new Work();
    private final List<Row> rows = new ArrayList<>();
    private final GossipCore core = new GossipCore(NodeConfig.of(SELF), new SplittableRandom(1));
    private final NavigableMap<Long, List<Timer>> timers = new TreeMap<>();
    private long now = 1_767_225_600_000L;

    /**
     * The CPU time of one operation that is applied to all keys in sequence.
     *
     * @param longestMillis the time of the slowest input
     * @param allMillis the time of all inputs together
     */
    public record Row(int keys, String what, double longestMillis, double allMillis) {}

    private ManyKeys(int keys) {
        TopicConfig topic = TopicConfig.of(TOPIC)
                .withLimits(Limits.DEFAULT.withMaxKeys(keys).withMaxBytes(Long.MAX_VALUE));
        this.keys = keys;
        arm(core.open(now, topic, Replica.empty(topic, SELF)));
    }

    /** Measures all phases, from the first write until the tombstones are removed. The first run is a warm-up. */
    static List<Row> measure(int keys) {
        new ManyKeys(keys).measure();
        return new ManyKeys(keys).measure();
    }

    private List<Row> measure() {
        for (int i = 0; i < keys; i++) {
            write(i, 0);
        }
        addRow("new keys");
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < keys; i++) {
            write(random.nextInt(keys), 0);
        }
        addRow("new values");
        for (int i = 0; i < keys; i++) {
            write(i, TTL.toMillis());
        }
        addRow("values with a time to live");
        fireUntil(now + TTL.multipliedBy(2).toMillis());
        addRow("their expiry, all at once");
        fireUntil(now + Duration.ofDays(2).toMillis());
        addRow("until their tombstones are removed");
        return rows;
    }

    private void write(int key, long ttlMillis) {
        Bytes bytes = Bytes.utf8("key-" + key);
        arm(work.measure(() -> core.write(now, TOPIC, new PendingWrite(bytes, VALUE, Lease.of(ttlMillis, false), null))
                .effects()));
    }

    private void fireUntil(long end) {
        while (!timers.isEmpty() && timers.firstKey() <= end) {
            now = timers.firstKey();
            for (Timer timer : timers.pollFirstEntry().getValue()) {
                arm(work.measure(() -> core.fired(now, timer)));
            }
        }
        now = end;
    }

    private void arm(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Arm arm) {
                timers.computeIfAbsent(now + Math.max(1, arm.delayMillis()), at -> new ArrayList<>())
                        .add(arm.timer());
            }
        }
    }

    private void addRow(String what) {
        Work.Total total = work.take();
        rows.add(new Row(keys, what, total.longestMillis(), total.millis()));
    }
}
