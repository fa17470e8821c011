package io.fluxgossip.benchmarks.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Reconciliation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The default form of digest costs little more than the best one. */
@Tag("virtual-time")
class MatrixTest {

    private static final Path PAGE = Path.of("../benchmarks/results/reconciliation.md");

    @Test
    @Tag("long")
    void defaultReconciliationCostsLittleMoreThanBestForm() {
        List<Matrix.Row> reported = Collections.synchronizedList(new ArrayList<>());
        List<Matrix.Row> rows = new Matrix(Cell.few(), reported::add).measure();
        assertThat(rows)
                .hasSameSizeAs(Cell.few())
                .allMatch(Matrix.Row::holds)
                .allMatch(row -> row.bytes().values().stream().allMatch(bytes -> bytes > 0));
        assertThat(reported).containsExactlyInAnyOrderElementsOf(rows);
    }

    /** Covers the cases in which sketches and digests matter most. The command measures the others. */
    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "gossip.thorough", matches = "true")
    void theDefaultIsNearTheBestAmongAThousandOriginsAndAHundredThousandKeys() {
        List<Cell> cells = Cell.all().stream()
                .filter(cell -> cell.origins() == 1_000 && cell.keys() == 100_000 && cell.missing() <= 100)
                .toList();
        assertThat(cells).hasSize(5);
        assertThat(new Matrix(cells, row -> {}).measure()).allMatch(Matrix.Row::holds);
    }

    @Test
    void boundIsRelativeToBestOtherForm() {
        Map<Reconciliation, Long> bytes = new EnumMap<>(Map.of(
                Reconciliation.handshake(), 1_000L, Reconciliation.bloom(), 2_000L, Reconciliation.auto(), 1_364L));
        Matrix.Row row = new Matrix.Row(Cell.few().get(0), bytes);
        assertThat(row.best()).isEqualTo(Reconciliation.handshake());
        assertThat(row.holds()).isTrue();
        bytes.put(Reconciliation.auto(), 1_365L);
        assertThat(row.holds()).isFalse();
    }

    @Test
    void thePageInTheDocumentationHasARowForEachOneSidedCellOfTheLargeTopic() throws IOException {
        List<String> rows = Files.readAllLines(PAGE).stream()
                .filter(line -> line.matches("\\| [0-9,]+ \\|.*"))
                .toList();
        assertThat(rows)
                .hasSameSizeAs(Cell.all().stream()
                        .filter(cell -> cell.keys() == 100_000)
                        .filter(cell -> cell.missing() == 0 || cell.overlap() == Cell.Overlap.ONE_SIDE)
                        .toList());
    }
}
