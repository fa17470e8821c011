package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.ByteAllowance;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.Budget;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A pass ends, covers the keys of its start, and keeps no more than its allowance. */
class HistoryTransferTest {

    private static final NodeId SELF = new NodeId("n", 1);

    private final Replica replica = Replica.empty(TopicConfig.of("t"), SELF);
    private long timestamp;

    private void write(String... keys) {
        for (String key : keys) {
            timestamp++;
            replica.write(new PendingWrite(Bytes.utf8(key), Bytes.EMPTY), timestamp, 0);
        }
    }

    private HistoryTransfer begin(ByteAllowance allowance) {
        return new HistoryTransfer(Objects.requireNonNull(replica.historyForSending(SELF)), 0, timestamp, allowance);
    }

    private static List<String> read(HistoryTransfer transfer, long after, int bytes) {
        return Objects.requireNonNull(transfer.read(after, new Budget(bytes))).entries().stream()
                .map(entry -> entry.key().toUtf8() + entry.timestamp())
                .toList();
    }

    @Test
    void keyThatIsRewrittenIsSentInItsOldPlace() {
        write("a", "b", "c", "d");
        HistoryTransfer transfer = begin(new ByteAllowance(1_000));
        assertThat(read(transfer, 0, 1)).containsExactly("a1");

        write("a", "b", "d", "b", "e");

        assertThat(read(transfer, 1, 1_000)).containsExactly("b2", "c3", "d4");
    }

    @Test
    void keysThatAreRewrittenFirstGetTheAllowance() {
        write("a", "b", "c");
        HistoryTransfer transfer = begin(new ByteAllowance(300));

        write("c", "a");

        assertThat(read(transfer, 0, 1_000)).containsExactly("b2", "c3");
    }

    @Test
    void closedPassKeepsNothing() {
        ByteAllowance allowance = new ByteAllowance(1_000);
        write("a", "b");
        HistoryTransfer transfer = begin(allowance);
        write("a");
        assertThat(allowance.tryTake(1_000)).isFalse();

        transfer.close();
        write("b");

        assertThat(allowance.tryTake(1_000)).isTrue();
    }

    @Test
    void valueWhoseDeleteIsPurgedDuringThePassIsNotSent() {
        write("a", "b");
        HistoryTransfer transfer = begin(new ByteAllowance(1_000));

        replica.makeDormant(Objects.requireNonNull(
                replica.write(new PendingWrite(Bytes.utf8("a"), null), 3, 0).entry()));
        replica.purgeUpTo(3);

        assertThat(read(transfer, 0, 1_000)).containsExactly("b2");
    }
}
