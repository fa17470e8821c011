package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.PendingWrite;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Puts faults into a replica on purpose, each of which its check of consistency must find. */
class ConsistencyTest {

    private static final NodeId SELF = new NodeId("self", 1);

    private final Replica replica = Replica.empty(TopicConfig.of("topic"), SELF);
    private final KeyIndex index = replica.keyIndex();
    private final Entry value = write("value", Bytes.utf8("1"), 1);

    private Entry write(String key, @Nullable Bytes content, long timestamp) {
        return Objects.requireNonNull(replica.write(new PendingWrite(Bytes.utf8(key), content), timestamp, 0)
                .entry());
    }

    @BeforeEach
    void addDeletes() {
        write("deleted", null, 2);
        replica.makeDormant(write("dormant", null, 3));
        replica.checkConsistency();
    }

    private History history() {
        return index.histories().getOrCreate(SELF);
    }

    private void assertFinds(String subject) {
        assertThatThrownBy(replica::checkConsistency)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(subject);
    }

    @Test
    void entryMissingFromTheTableIsFound() {
        index.entries().remove(value.key());
        assertFinds("entry in the table");
    }

    @Test
    void entryMissingFromItsHistoryIsFound() {
        history().remove(value);
        assertFinds("size of the table");
    }

    @Test
    void entryThatHasExpiredInOneIndexOnlyIsFound() {
        history().replace(value.expired());
        assertFinds("entry in the table");
    }

    @Test
    void dormantTombstoneMissingByKeyIsFound() {
        index.deletedKeys().remove(Bytes.utf8("dormant").longHash());
        assertFinds("dormant tombstone by key");
    }

    @Test
    void wrongStateSumIsFound() {
        index.fingerprint().addToState(1);
        assertFinds("state sum");
    }

    @Test
    void watermarkThatHasBypassedTheDigestSumIsFound() {
        history().ranges().cover(0, 9);
        assertFinds("digest sum");
    }

    @Test
    void tombstoneThatWasNotCountedIsFound() {
        history().replace(value.expired());
        index.entries().put(value.expired());
        assertFinds("count of tombstones");
    }

    @Test
    void entryThatIsChargedTwiceIsFound() {
        index.heapAccount().replace(null, value);
        assertFinds("heap account");
    }
}
