package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.store.HeapBudget.Account;
import io.fluxgossip.protocol.store.HeapBudget.Kind;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The arithmetic of the budget. Of 128,000 bytes, 8,000 are the reserve, and a topic is small up to 1,000. */
class HeapBudgetTest {

    private final HeapBudget budget = new HeapBudget(128_000);

    private static Entry entry(int payloadBytes, long ttlMillis) {
        return new Entry(
                Bytes.utf8("k"), Bytes.wrap(new byte[payloadBytes - 1]), new Version(1, new NodeId("n", 1)), ttlMillis);
    }

    private Account using(Kind kind, int bytes) {
        Account account = budget.openAccount(kind);
        int overheadBytes = (int) account.estimateHeapBytes(bytes) - bytes;
        account.replace(null, entry(bytes - overheadBytes, 0));
        return account;
    }

    private static void assertRoomFor(long bytes, LongPredicate fits) {
        assertThat(fits).accepts(bytes).rejects(bytes + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "VALUE, 252, 328, 405",
        "EVENT, 282, 282, 445",
        "REGISTER_CELL, 470, 546, 790",
        "COUNTER_CELL, 380, 456, 578"
    })
    void entryIsChargedByItsKindItsLifetimeAndTheJvm(Kind kind, long plain, long expiring, long wide) {
        Account account = budget.openAccount(kind);
        HeapBudget ofWideJvm = new HeapBudget(128_000, 0, /* hasWideReferences= */ true, bytes -> 2 * bytes);

        assertThat(account.chargeFor(entry(100, 0))).isEqualTo(plain);
        assertThat(account.chargeFor(entry(100, 1_000))).isEqualTo(expiring);
        assertThat(ofWideJvm.openAccount(kind).chargeFor(entry(100, 0))).isEqualTo(wide);
    }

    @Test
    void usageFollowsReplacementsMergedKeysAndClosing() {
        using(Kind.VALUE, 500);
        Account account = using(Kind.VALUE, 252);

        account.replace(entry(100, 0), entry(148, 0));
        account.setMerged(5, 5, 2, 100);
        account.setMerged(2, 3, 0, 0);

        assertThat(account.entryBytes()).isEqualTo(300);
        assertThat(budget.usedBytes()).isEqualTo(500 + 300 + 2 * 225 + 3 * 140);
        account.close();
        assertThat(budget.usedBytes()).isEqualTo(500);
    }

    @Test
    void largeTopicLeavesTheReserveForNewKeysAndHalfOfItForExistingOnes() {
        Account large = using(Kind.VALUE, 100_000);

        assertRoomFor(20_000, bytes -> large.fits(bytes, /* mayUseReserve= */ false));
        assertRoomFor(24_000, bytes -> large.fits(bytes, /* mayUseReserve= */ true));
    }

    @ParameterizedTest
    @CsvSource({"124000, 600", "127500, 100"})
    void smallTopicUsesTheWholeReserveWhileItStaysSmall(int ofOthers, long room) {
        using(Kind.VALUE, ofOthers);
        Account small = using(Kind.VALUE, 400);

        assertRoomFor(room, bytes -> small.fits(bytes, /* mayUseReserve= */ false));
    }

    @Test
    void eventTopicsShareHalfOfTheBudget() {
        using(Kind.VALUE, 10_000);
        Account small = using(Kind.EVENT, 250);
        Account large = using(Kind.EVENT, 27_750);

        assertRoomFor(28_000, bytes -> large.fits(bytes, /* mayUseReserve= */ false));
        assertRoomFor(32_000, bytes -> large.fits(bytes, /* mayUseReserve= */ true));
        assertThat(large.usedShareOfEvents()).isEqualTo(0.5);
        assertThat(small.usedShareOfEvents()).isEqualTo(0.25);
    }

    /** The last write that a node accepts can exceed a limit by 301 bytes, and by 441 in a set. */
    @ParameterizedTest
    @CsvSource({
        "VALUE, 1301, 1, 124301",
        "VALUE, 1302, 1, 122999",
        "VALUE, 1000, 5, 123301",
        "REGISTER_CELL, 1000, 1, 124441"
    })
    void receivedEntriesFitAsIfSmallTopicsCameLast(Kind kind, int bytesOfEach, int others, long room) {
        IntStream.range(0, others).forEach(topic -> using(Kind.VALUE, bytesOfEach));
        using(Kind.VALUE, 500).close();

        assertRoomFor(room, budget.openAccount(kind)::fitsInSomeOrder);
    }

    @ParameterizedTest
    @ValueSource(ints = {62_000, 62_001, 112_000, 112_001, 127_999, 128_000})
    void levelsOfFullnessBeginAtTheirThresholds(int used) {
        assertThat(using(Kind.VALUE, used).isHalfFull()).isEqualTo(used > 62_000);
        assertThat(budget.isNearlyFull()).isEqualTo(used > 112_000);
        assertThat(budget.hasRoomWithReserve()).isEqualTo(used < 128_000);
        assertThat(budget.usedShare()).isEqualTo(used / 120_000.0);
    }

    @ParameterizedTest
    @CsvSource({"400, 582", "1000, 1242", "4096, 4647", "10000, 10551"})
    void largeEventIsChargedForTheUnusedBytesOfChunks(int payloadBytes, long charge) {
        assertThat(budget.openAccount(Kind.EVENT).chargeFor(entry(payloadBytes, 0)))
                .isEqualTo(charge);
    }
}
