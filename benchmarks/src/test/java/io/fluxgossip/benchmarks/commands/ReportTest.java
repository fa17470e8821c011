package io.fluxgossip.benchmarks.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.benchmarks.endurance.Endurance;
import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.processes.Figures;
import io.fluxgossip.benchmarks.processes.Kind;
import io.fluxgossip.benchmarks.processes.ProcessRuns;
import io.fluxgossip.benchmarks.processes.ProcessTables;
import io.fluxgossip.benchmarks.scale.ManyKeys;
import io.fluxgossip.benchmarks.scale.ManyNodes;
import io.fluxgossip.benchmarks.scale.ManySubscribers;
import io.fluxgossip.benchmarks.scale.ManyTopics;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.model.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the report has all its parts, and claims only what all turns show. */
class ReportTest {

    /** Turns with these times of Flux Gossip, 1 ms of JGroups and 9 ms of Hazelcast. */
    private static List<ProcessRuns.Result> turns(Figure figure, double... ours) {
        List<Library> libraries = Library.allNamed("flux", "jgroups", "hazelcast");
        Map<Library, Turns> turns = Turns.measure(libraries, ours.length, (library, turn) -> switch (library.name()) {
            case "flux" -> Map.of(figure, ours[turn - 1], Figures.LOST, 0.0);
            case "jgroups" -> Map.of(figure, 1.0, Figures.LOST, 2.0);
            default -> Map.of(figure, 9.0);
        });
        return List.of(new ProcessRuns.Result(3, libraries, Map.of(Kind.STATE, turns)));
    }

    @Test
    void aRewrittenSectionKeepsTheOthersAndTheirOrder(@TempDir Path folder) throws IOException {
        Path path = folder.resolve("page.md");
        for (Section section : List.of(Section.MEMORY, Section.PROCESSES, Section.TRAFFIC, Section.BURSTS)) {
            Page page = Page.at(path);
            page.write(section.replaceIn(page.generated(), section.text("old", "old " + section + "\n")));
        }
        String old = Files.readString(path);
        Page page = Page.at(path);
        page.write(Section.BURSTS.replaceIn(page.generated(), Section.BURSTS.text("old", "new BURSTS\n")));

        assertThat(old)
                .containsSubsequence("old PROCESSES", "old BURSTS", "old TRAFFIC", "old MEMORY")
                .doesNotContain("${", "null");
        assertThat(path).hasContent(old.replace("old BURSTS", "new BURSTS"));
    }

    @Test
    void theTablesOfScaleAndEnduranceHaveTheirRows() {
        ScaleRuns.Result scale = new ScaleRuns.Result(
                List.of(new ManyNodes.Row(8, 100, 0, 50)),
                List.of(new ManyTopics.Row(Mode.sync(), 100, 1, 2, 3)),
                List.of(new ManyKeys.Row(1_000, "new values", 1, 2)),
                List.of(new ManySubscribers.OthersRow(10_000, "other keys", 1.01)));
        Endurance.Part part = new Endurance.Part(Duration.ofSeconds(12), 1_000, 1, 2, 3, 4);

        assertThat(ScaleRuns.tables(scale))
                .contains("| Idle nodes |", "| topics |", "| keys |", "| 10,000 of other keys | 1.01 times |");
        assertThat(Endurance.table(new Endurance.Result(List.of(part), 0, 0))).contains("| 12 s | 1,000/s |");
    }

    @Test
    void anAdvantageIsClaimedOnlyIfAllTurnsShowIt() {
        assertThat(ProcessTables.of(turns(Figures.MEDIAN, 0.5, 0.6, 0.9))).contains("0.60 (0.50 to 0.90) **ahead** |");
        assertThat(ProcessTables.of(turns(Figures.MEDIAN, 1.5, 1.6, 1.9))).contains("1.60 (1.50 to 1.90) **behind** |");
        assertThat(ProcessTables.of(turns(Figures.MEDIAN, 0.5, 0.6, 1.1))).contains("| 0.60 (0.50 to 1.10) |");
        assertThat(ProcessTables.of(turns(Figures.MEDIAN, 0.5))).doesNotContain("ahead");
    }

    @Test
    void aRateIsComparedWithTheHighestOfTheOthers() {
        assertThat(ProcessTables.of(turns(Figures.BURST, 4.5, 4.5))).contains("0.50 (0.50 to 0.50) **behind**");
    }

    @Test
    void lossesAndFailedTrialsAreCountedApartFromTimes() {
        assertThat(ProcessTables.of(turns(Figures.MEDIAN, 1, 1)))
                .contains("| State: median, ms | 1.00 (1.00 to 1.00) | 1.00 (1.00 to 1.00) | 9.00 (9.00 to 9.00) |")
                .contains("`jgroups` lost 4 updates.", "`hazelcast` failed in 2 turns.")
                .doesNotContain("burst", NumberText.MISSING);
    }

    @Test
    void figureThatNoOtherLibraryHasStandsInATableOfItsOwn() {
        List<Library> both = List.of(Library.FLUX, Library.named("jgroups"));
        Map<Library, Turns> turns = Turns.measure(
                both,
                1,
                (library, turn) ->
                        library.isFlux() ? Map.of(Figures.MEDIAN, 1.0, Figures.P99, 2.0) : Map.of(Figures.MEDIAN, 1.0));

        assertThat(ProcessTables.situations(new ProcessRuns.Result(3, both, Map.of(Kind.STATE, turns))))
                .containsSubsequence(
                        "| State: median, ms |", "\n\n| Without a comparison |", "| State: 99 %, ms | 2.00 |\n")
                .doesNotContain(NumberText.MISSING);
    }

    @Test
    void aFigureWithAWideRangeIsShownWithItsRange() {
        JmhRuns.Row noisy = new JmhRuns.Row("Noisy", 10, 11, "ns/op", 8);
        Spread heap = new Spread(List.of(1.0));

        assertThat(ProcessTables.of(turns(Figures.MEDIAN, 1, 1, 4)))
                .contains("| State: median, ms | 1.00 (1.00 to 4.00) |", "(9.00 to 9.00) | 1.00 (1.00 to 4.00) |");
        assertThat(JmhRuns.table(new JmhRuns.Results(List.of(noisy), heap, heap)))
                .contains("| `Noisy` | 10.0 ns/op | 11.0 | 8.00 |");
    }

    @Test
    void anOverloadIsShownAsAWordInsteadOfADelay() {
        Figure figure = Figures.medianAt(5_000);

        assertThat(ProcessTables.of(turns(figure, 2, 600, 1_000))).contains("| 5,000 | 600 (2.00 to overloaded) |");
        assertThat(ProcessTables.of(turns(figure, 1_000, 1_000))).contains("| 5,000 | overloaded | 1.00 (");
    }

    @Test
    void thePictureHasLogarithmicAxesAndEndsACurveAtItsFirstOverload() {
        List<Library> flux = List.of(Library.FLUX);
        Map<Library, Turns> turns = Turns.measure(
                flux,
                3,
                (library, turn) -> Map.of(
                        Figures.medianAt(500),
                        Math.pow(10, turn - 2),
                        Figures.medianAt(5_000),
                        1_000.0,
                        Figures.medianAt(20_000),
                        1_000.0));

        // The x axis has 100 to 10,000 at 56 to 680, and the y axis 0.1 to 1,000 at 352 to 24.
        assertThat(ProcessTables.picture(new ProcessRuns.Result(3, flux, Map.of(Kind.STATE, turns))))
                .contains("<polyline points=\"274.1,270.0 586.1,24.0\"", ">0.1<", ">1,000<", ">flux<")
                .contains("<polygon points=\"274.1,188.0 586.1,24.0 586.1,24.0 274.1,352.0\"");
    }

    @Test
    void aNegativeTimeIsRefused() {
        assertThatThrownBy(() -> ProcessTables.of(turns(Figures.MEDIAN, -1, 2, 2)))
                .hasMessageContaining("negative");
    }

    @Test
    void figuresHaveThreeDigits() {
        assertThat(NumberText.number(0.9994)).isEqualTo("1.00");
        assertThat(NumberText.number(12.34)).isEqualTo("12.3");
        assertThat(NumberText.number(123_456)).isEqualTo("123,000");
        assertThat(NumberText.bytes(999)).isEqualTo("999 B");
        assertThat(NumberText.bytes(1_234)).isEqualTo("1.23 kB");
        assertThat(NumberText.bytes(2_345_678)).isEqualTo("2.35 MB");
    }
}
