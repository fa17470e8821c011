package io.fluxgossip.benchmarks.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.libraries.Library;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a trial times each update until its last subscriber, and distinguishes slow updates from lost ones. */
class ProcessTrialTest {

    /** Returns times in nanoseconds; 0 stands for an update that was not written or has not arrived. */
    private static long[] millis(long... millis) {
        return LongStream.of(millis).map(each -> each * 1_000_000).toArray();
    }

    /** Returns the outcome of a step whose first update is due at 1,000 ms. */
    private static Deliveries deliveries(int rate, int keys, long[] written, long[]... arrivals) {
        return new Deliveries(new Step(written.length, rate, 1), 1_000_000_000, keys, written, List.of(arrivals));
    }

    @Test
    void aSlowUpdateHasATimeAndALostOneHasNone() {
        Deliveries slow = deliveries(1, 2, millis(1_000, 2_000), millis(2_000, 3_000), millis(3_000, 101_000));
        Deliveries lossy = deliveries(1, 2, millis(1_000, 2_000), millis(2_000, 3_000), millis(3_000, 0));

        assertThat(slow.millis().values()).containsExactly(2_000.0, 99_000.0);
        assertThat(slow.lost()).isZero();
        assertThat(slow.perSecond()).isEqualTo(0.02);
        assertThat(lossy.millis().values()).containsExactly(2_000.0);
        assertThat(lossy.lost()).isOne();
        assertThat(lossy.perSecond()).isNaN();
    }

    @Test
    void anArrivalBeforeItsWriteIsRefused() {
        assertThatThrownBy(() -> deliveries(1, 1, millis(2_000), millis(1_000)))
                .hasMessageContaining("no common clock");
    }

    @Test
    void aLateWriteCountsAsDelayOnlyAboveAThousandUpdatesASecond() {
        long[] written = millis(1_000, 1_050);
        long[] arrived = millis(1_001, 1_052);

        assertThat(deliveries(1_000, 2, written, arrived).millis().values()).containsExactly(1.0, 2.0);
        assertThat(deliveries(2_000, 2, written, arrived).millis().values()).containsExactly(1.0, 51.5);
    }

    @Test
    void aReplacedValueArrivesWithTheNextValueOfItsKeyOnTheSameNode() {
        long[] written = millis(1_000, 1_000, 1_000, 1_000, 1_000);
        Deliveries state =
                deliveries(0, 2, written, millis(0, 1_002, 0, 1_004, 1_009), millis(1_001, 0, 1_003, 1_005, 1_006));

        assertThat(state.millis().values()).containsExactly(5.0, 5.0, 9.0, 9.0, 9.0);
        assertThat(state.lost()).isZero();
        assertThat(deliveries(0, 5, written, millis(0, 1_002, 0, 1_004, 1_009)).lost())
                .isEqualTo(2);
    }

    @Test
    void unwrittenUpdatesRaiseTheMedianButAreNotLost() {
        Deliveries most = deliveries(1, 5, millis(1_000, 2_000, 3_000, 0, 0), millis(1_001, 2_002, 3_003, 0, 0));
        Deliveries few = deliveries(1, 5, millis(1_000, 1_499, 0, 0, 0), millis(1_001, 1_500, 0, 0, 0));

        assertThat(most.offeredMedianMillis()).isEqualTo(3);
        assertThat(few.offeredMedianMillis()).isInfinite();
        assertThat(few.lost()).isZero();
        assertThat(few.perSecond()).isEqualTo(4);
    }

    @Test
    void aStepEndsOneSecondAfterItsUpdatesAreDueAndABurstAfterTwo() {
        assertThat(Step.load(100_000).dueNanos(99_999)).isEqualTo(999_990_000);
        assertThat(Step.load(100_000).limitNanos()).isEqualTo(2_000_000_000L);
        assertThat(Step.load(500).limitNanos()).isEqualTo(3_000_000_000L);
        assertThat(Step.burst(8).limitNanos()).isEqualTo(2_000_000_000L);
    }

    @Test
    void loadIsNotRaisedAfterAMedianOfMoreThanASecond() {
        List<Integer> offered = new ArrayList<>();
        Map<Figure, Double> curve = LoadCurve.measure(load -> {
            offered.add(load);
            return load / 10.0;
        });

        assertThat(offered).containsExactly(500, 5_000, 20_000);
        assertThat(curve.values()).containsExactly(50.0, 500.0, 1_000.0, 1_000.0, 1_000.0, 1_000.0);
    }

    /** Windows cannot delete the directory while the file is mapped. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void anArrivalFromAnEarlierStepIsIgnored(@TempDir Path folder) throws IOException {
        Timestamps timestamps = new Timestamps(Files.createFile(folder.resolve("times")), 1);
        int row = Timestamps.arrivalsAt(0);
        timestamps.set(row, 0, 7);
        timestamps.reset(2);
        timestamps.set(row, 1, 8);
        timestamps.set(row, 3, 9);

        assertThat(timestamps.row(row, 2)).containsExactly(0, 9);
        assertThat(timestamps.row(Timestamps.WRITES, 100_000)).containsOnly(0);
    }

    @Test
    @Tag("long")
    void allUpdatesReachAnotherProcessAndOnlyTheFirstTurnHasTheTimeOfTheCompilers() throws IOException {
        try (ProcessTrial trial = new ProcessTrial(Kind.STATE, 2, 100)) {
            trial.start(Library.FLUX);
            Map<Figure, Double> first = trial.measure();

            assertThat(first).hasSize(13).containsKey(Figures.COMPILING).containsEntry(Figures.LOST, 0.0);
            assertThat(first.get(Figures.MEDIAN)).isPositive();
            assertThat(trial.measure()).containsKey(Figures.MEDIAN).doesNotContainKey(Figures.COMPILING);
        }
    }
}
