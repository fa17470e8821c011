package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What another thread copies of a replica while steps are applied. */
class WholeStatesTest {

    private final Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
    private long timestamp;

    private Update put(String key, String value) {
        return replica.write(new PendingWrite(Bytes.utf8(key), Bytes.utf8(value)), ++timestamp, 0);
    }

    private Map<String, String> copy() {
        Map<String, String> rows = new TreeMap<>();
        for (Entry entry : replica.entries()) {
            assertThat(rows.put(entry.key().toString(), String.valueOf(entry.value())))
                    .isNull();
        }
        return rows;
    }

    @Test
    void copyInTheMiddleOfAStepIsTheStateBeforeIt() {
        put("a", "1");

        replica.runAsStep(() -> {
            put("a", "2");
            put("b", "2");
            assertThat(copy()).isEqualTo(Map.of("a", "1"));
        });

        assertThat(copy()).isEqualTo(Map.of("a", "2", "b", "2"));
    }

    @Test
    void frozenStateGainsOnlyTheLocalWrites() {
        put("a", "1");
        replica.keyIndex().wholeStates().freeze();

        put("slice", "2");
        replica.onWritten(List.of(put("own", "3")), /* isStep= */ false);
        assertThat(copy()).isEqualTo(Map.of("a", "1", "own", "3"));

        replica.keyIndex().wholeStates().thaw();
        assertThat(copy()).hasSize(3);
    }

    @Test
    void copiesOnAnotherThreadHaveOneStepWhileTheTableGrows() {
        AtomicInteger copies = new AtomicInteger();
        CompletableFuture<Void> reading = CompletableFuture.runAsync(
                () -> {
                    while (copies.get() < 200) {
                        Map<String, String> rows = copy();
                        assertThat(Set.copyOf(rows.values())).isSubsetOf("" + rows.size());
                        copies.addAndGet(rows.isEmpty() ? 0 : 1);
                    }
                },
                task -> Thread.ofPlatform().start(task));

        for (int step = 0; !reading.isDone(); step++) {
            int keys = Math.min(100 + 10 * step, 2_000);
            replica.runAsStep(() -> {
                for (int key = 0; key < keys; key++) {
                    put("k" + key, "" + keys);
                }
            });
        }

        assertThat(reading).isCompleted();
    }
}
