package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The most recently superseded writes are remembered, each with the write that superseded it. */
class SupersededLogTest {

    private static final History A = new History(new NodeId("a", 1), new GcWatermark());
    private static final History B = new History(new NodeId("b", 1), new GcWatermark());

    /** A superseded write and its successor. */
    private record Pair(History history, long timestamp, History laterHistory, long laterTimestamp) {}

    private static List<Pair> all(SupersededLog superseded) {
        List<Pair> pairs = new ArrayList<>();
        superseded.forEach((history, timestamp, later, laterTimestamp) ->
                pairs.add(new Pair(history, timestamp, later, laterTimestamp)));
        return pairs;
    }

    @Test
    void supersededWriteIsRememberedWithItsSuccessor() {
        SupersededLog superseded = new SupersededLog();
        superseded.add(0, A, 1, B, 4);
        superseded.add(0, B, 2, B, 3);
        assertThat(all(superseded)).containsExactlyInAnyOrder(new Pair(A, 1, B, 4), new Pair(B, 2, B, 3));
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                0,
                1,
                17,
                SupersededLog.MAX_VERSIONS,
                SupersededLog.MAX_VERSIONS + 1,
                2 * SupersededLog.MAX_VERSIONS + 100
            })
    void oldestVersionsAreEvictedAtTheLimit(int added) {
        SupersededLog superseded = new SupersededLog();
        LongStream.rangeClosed(1, added).forEach(timestamp -> superseded.add(0, A, timestamp, B, timestamp + 1));
        long oldest = Math.max(1, added - SupersededLog.MAX_VERSIONS + 1);
        assertThat(all(superseded).stream().map(Pair::timestamp).sorted())
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(oldest, added).boxed().toList());
    }
}
