package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Fuzz target: the cells of a merging topic are reported as malformed, or are merged, cleaned up and overwritten. */
public final class CellFuzzer implements WriterPresence {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final Bytes KEY = Bytes.utf8("k");
    private static final TopicConfig TOPIC = TopicConfig.of("t");
    private static final long NOW = 1_800_000_000_000L;
    private static final long WEEK_MILLIS = 7 * 86_400_000L;

    private CellFuzzer() {}

    /**
     * The first byte selects the kind of topic. Each cell follows with a byte for its writer and one for its length.
     */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length == 0) {
            return;
        }
        MergeKind kind = oneOf(List.of(MergeKind.values()), input[0]);
        MergedTopic topic = new MergedTopic(
                new MergeSettings(kind, false, 0), TOPIC, new CellFuzzer(), now -> now, (cell, why) -> {}, () -> {});
        topic.onOpened(NOW, SELF, Replica.empty(TOPIC, SELF));
        for (int at = 1; at + 1 < input.length; at += 2 + Byte.toUnsignedInt(input[at + 1])) {
            int writer = input[at] & 7;
            Bytes value = Bytes.copyOf(Arrays.copyOfRange(
                    input, at + 2, Math.min(input.length, at + 2 + Byte.toUnsignedInt(input[at + 1]))));
            Bytes cellKey =
                    writer == 7 ? value : new Slot(KEY, kind == MergeKind.SET ? KEY : Bytes.EMPTY).cellKey(writer);
            Entry cell = new Entry(cellKey, input[at] < 0 ? null : value, new Version(at, new NodeId("n" + writer, 1)));
            topic.onCellsChanged(List.of(Update.of(cell, null)));
        }
        topic.store()
                .keys()
                .forEachRemaining(
                        key -> Stream.ofNullable(topic.store().get(key)).forEach(Entry::value));
        for (int week = 0; week < 3; week++) {
            topic.collectCleanupWrites(NOW + week * WEEK_MILLIS, 1_000);
            topic.takeCellsToExpire();
        }
        switch (kind) {
            case COUNTER -> topic.add(KEY, 0);
            case REGISTER -> topic.put(KEY, KEY);
            case SET -> topic.remove(KEY, KEY);
        }
    }

    private static <T> T oneOf(List<T> choices, int number) {
        return choices.get(Math.floorMod(number, choices.size()));
    }

    @Override
    public Status statusOf(NodeId node) {
        return node.equals(SELF)
                ? Status.PRESENT
                : oneOf(List.of(Status.values()), node.name().hashCode());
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
}
