package io.fluxgossip.benchmarks.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No event costs much more than the ledger has recorded. */
@Tag("ledger")
class LedgerTest {

    private static final Path RECORDED = Path.of("ledger.txt");

    @TempDir
    private Path folder = Path.of("replaced");

    @Tag("long")
    @Test
    void noCostAmong25NodesExceedsItsRecordedValueByAQuarter() throws IOException {
        assertCostsAsRecorded(25, eventsAmong(25), List.of(Cuts.values()));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {3, 6, 30, 40})
    void stalenessCopiesAndHeapAreAsRecorded(int nodes) throws IOException {
        assertCostsAsRecorded(nodes, eventsAmong(nodes), List.of(Cuts.BREAKING));
    }

    private static List<Event> eventsAmong(int nodes) {
        return Stream.of(Event.values())
                .filter(event -> event.sizes().contains(nodes))
                .toList();
    }

    /** Runs the events that depend on the push tree or on the limit of connections, which 25 nodes do not reach. */
    @Tag("long")
    @Test
    void noCostAmong50NodesExceedsItsRecordedValueByAQuarter() throws IOException {
        List<Event> events = List.of(
                Event.COLD_START,
                Event.AFTER_AGREEMENT,
                Event.IDLE,
                Event.JOIN,
                Event.JOIN_AFTER_CRASH,
                Event.ROLLING_UPDATE,
                Event.SHORT_ABSENCE,
                Event.HEAL,
                Event.ONE_WRITER,
                Event.ACK_ALL,
                Event.ACK_TWO,
                Event.ALL_SUBSCRIBE);
        assertCostsAsRecorded(50, events, List.of(Cuts.BREAKING));
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 30, 90})
    void recordedWritesCrossZonesAtMostTwoAndAHalfTimesAndFewAreLate(int nodes) throws IOException {
        List<List<String>> rows = Files.readAllLines(RECORDED).stream()
                .map(line -> List.of(line.trim().split(" +", -1)))
                .toList();
        int column = rows.get(0).indexOf(String.valueOf(nodes));
        Function<String, List<Double>> figures = name -> rows.stream()
                .filter(row -> row.get(3).equals(name) && !row.get(0).equals("zones-unnamed"))
                .map(row -> Double.valueOf(row.get(column)))
                .toList();

        assertThat(figures.apply("copies-between-zones")).hasSize(2).allMatch(copies -> copies <= 2.5);
        assertThat(figures.apply("percent-late")).hasSize(1).allMatch(percent -> percent <= 5);
    }

    /** Among fewer nodes, nearly every node is connected to some neighbour of each lost member. */
    @Tag("long")
    @Test
    void crashOfAThirdOf100NodesCostsAsRecorded() throws IOException {
        assertCostsAsRecorded(100, List.of(Event.THIRD_CRASHES), List.of(Cuts.BREAKING));
    }

    private static void assertCostsAsRecorded(int nodes, List<Event> events, List<Cuts> cuts) throws IOException {
        List<Ledger.Run> runs = Ledger.Run.all(events, cuts, List.of(1L));
        Ledger measured = new Ledger();
        runs.parallelStream()
                .filter(run -> run.event() != Event.HEAP)
                .map(run -> Ledger.measure(run, nodes))
                .forEachOrdered(measured::putAll);
        // This event measures the heap of the whole JVM, so it runs alone.
        runs.stream()
                .filter(run -> run.event() == Event.HEAP)
                .map(run -> Ledger.measure(run, nodes))
                .forEach(measured::putAll);
        assertThat(measured.excessesOver(Ledger.read(RECORDED)))
                .as("costs have grown; if that is right, record them again: mvn -q package -pl benchmarks -am -Pquick"
                        + " && java -jar benchmarks/target/benchmarks.jar ledger --events EVENT --nodes " + nodes)
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 1250, false",
        "1000, 1251, true",
        "1000, 1, false",
        "0, 10, false",
        "0, 11, true",
        "4.00, 5.00, false",
        "4.00, 5.01, true",
        "1.00, 1.50, false",
        "1.00, 1.51, true",
        "-, 0, true"
    })
    void figureMayGrowByAQuarterOrByASmallAmount(String recorded, String measured, boolean isExcess)
            throws IOException {
        assertThat(ledgerWith(measured).excessesOver(ledgerWith(recorded))).hasSize(isExcess ? 1 : 0);
    }

    @Test
    void excessNamesTheRunTheSizeAndBothValues() throws IOException {
        assertThat(ledgerWith("200").excessesOver(ledgerWith("100")))
                .containsExactly("crash, silent, seed 1, 25 nodes: dials is 200, recorded 100");
    }

    private Ledger ledgerWith(String value) throws IOException {
        return Ledger.read(Files.writeString(
                folder.resolve("ledger.txt"), "event cuts seed figure 25\ncrash silent 1 dials " + value + "\n"));
    }

    @Test
    void recordedFileIsWrittenAsItWasRead() throws IOException {
        assertThat(Ledger.read(RECORDED).toString().lines()).containsExactlyElementsOf(Files.readAllLines(RECORDED));
    }

    @Test
    void sameSeedGivesTheSameFigures() {
        Map<String, BigDecimal> first = Event.CRASH.measure(5, 1, Cuts.SILENT);
        assertThat(first)
                .isEqualTo(Event.CRASH.measure(5, 1, Cuts.SILENT))
                .isNotEqualTo(Event.CRASH.measure(5, 2, Cuts.SILENT))
                .isNotEqualTo(Event.CRASH.measure(5, 1, Cuts.BREAKING));
    }
}
