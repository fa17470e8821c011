package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.merge.MergeKind;
import io.fluxgossip.protocol.merge.MergeSettings;
import io.fluxgossip.protocol.merge.MergedTopic;
import io.fluxgossip.protocol.merge.WriterPresence;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.Push;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the size on the wire of writes to merging topics. */
class MergedCellSizeTest {

    private static final NodeId WRITER = new NodeId("node-7", 1_766_250_000_000L);
    private static final Bytes KEY = Bytes.utf8("home");

    private static MergedTopic topic(MergeKind merge) {
        WriterPresence alone = new WriterPresence() {
            @Override
            public Status statusOf(NodeId origin) {
                return Status.PRESENT;
            }

            @Override
            public int failedMemberCount() {
                return 0;
            }

            @Override
            public boolean mayWrite() {
                return true;
            }

            @Override
            public int olderMemberCount() {
                return 0;
            }
        };
        MergedTopic topic = new MergedTopic(
                new MergeSettings(merge, false, 0),
                TopicConfig.of("t"),
                alone,
                now -> now,
                (entry, fault) -> fault.printStackTrace(),
                () -> {});
        topic.onOpened(0, WRITER, Replica.empty(TopicConfig.of("t"), WRITER));
        return topic;
    }

    private static Entry entry(PendingWrite write, int number) {
        long millis = WRITER.generation() + 100_000 + number;
        return new Entry(write.key(), write.value(), new Version(millis << Version.COUNTER_BITS, WRITER));
    }

    private static int sizeOf(String topic, Entry... entries) {
        long last = entries.length == 0 ? entry(new PendingWrite(KEY, KEY), 0).timestamp() : entries[0].timestamp();
        Segment segment = new Segment(WRITER, last - 1, last, List.of(entries));
        return new FrameWriter(new Frame.Tell(new Push(topic, Delta.of(segment)))).size();
    }

    @Test
    void pushOfSetElementAddsAtMost64BytesToKeyAndElement() {
        MergedTopic set = topic(MergeKind.SET);
        for (int i = 0; i < 1_000; i++) {
            set.onCellsChanged(List.of(Update.of(entry(set.add(KEY, Bytes.utf8("element " + i)), i), null)));
        }
        Bytes element = Bytes.utf8("somebody@example.com");
        int size = sizeOf("subscribers", entry(set.add(KEY, element), 1_000));
        System.out.println("an element of " + element.size() + " bytes: a push of " + size);
        assertThat(size).isLessThanOrEqualTo(element.size() + KEY.size() + 64);
    }

    @Test
    void counterCellTakesAtMostFortyBytes() {
        MergedTopic counters = topic(MergeKind.COUNTER);
        List<Integer> sizes = new ArrayList<>();
        Entry last = null;
        for (int i = 0; i < 10_000; i++) {
            Entry next = entry(counters.add(KEY, 1), i);
            counters.onCellsChanged(List.of(Update.of(next, last)));
            sizes.add(sizeOf("hits", next) - sizeOf("hits"));
            last = next;
        }
        System.out.println("a cell of a counter: " + sizes.get(sizes.size() - 1) + " bytes");
        assertThat(sizes).allMatch(size -> size <= 40);
    }
}
