package io.fluxgossip.node.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.node.journal.JournalHealth.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The faults of a journal, as they begin and end. */
class JournalHealthTest {

    private final List<Boolean> reports = new ArrayList<>();
    private final AtomicInteger changes = new AtomicInteger();
    private final JournalHealth health =
            new JournalHealth(new NodeId("n1", 1), "keys", reports::add, changes::incrementAndGet);

    private void begin(Fault fault) {
        health.begin(fault, new StorageException(fault.name()));
        health.report();
    }

    private void end(Fault fault) {
        health.end(fault);
        health.report();
    }

    @Test
    void healthIsGoodAgainWhenTheLastFaultHasEnded() {
        begin(Fault.FULL);
        begin(Fault.NOT_DELETED);
        end(Fault.FULL);
        end(Fault.NOT_DELETED);

        assertThat(reports).containsExactly(false, false, false, true);
        assertThat(changes).hasValue(2);
    }

    @Test
    void refusalNamesTheGravestFault() {
        begin(Fault.FULL);
        begin(Fault.NOT_STORED);
        begin(Fault.NOT_COPIED);

        for (Fault gravest : List.of(Fault.NOT_STORED, Fault.NOT_COPIED, Fault.FULL)) {
            assertThatThrownBy(health::requireRoomForValues).hasMessageEndingWith(gravest.name());
            end(gravest);
        }
        assertThatNoException().isThrownBy(health::requireRoomForValues);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_DELETED", "NOT_READ"})
    void faultOfOldRecordsRefusesNoValues(Fault fault) {
        begin(fault);

        assertThat(health.isGood()).isFalse();
        assertThatNoException().isThrownBy(health::requireRoomForValues);
    }

    @Test
    void closedTopicReportsNothingOverItsNextOpening() {
        health.close();
        begin(Fault.NOT_DELETED);

        assertThat(reports).isEmpty();
    }
}
