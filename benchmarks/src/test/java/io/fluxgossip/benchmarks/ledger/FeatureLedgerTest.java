package io.fluxgossip.benchmarks.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No feature costs much more, or grows much faster with its size, than the ledger has recorded. */
@Tag("ledger")
class FeatureLedgerTest {

    private static final Path RECORDED = Path.of("features.txt");

    @Test
    @Tag("long")
    void costsAreAsRecorded() throws IOException {
        FeatureLedger measured = new FeatureLedger();

        Feature.all().forEach(measured::measure);

        assertThat(measured.excessesOver(FeatureLedger.read(RECORDED)))
                .as("costs have grown; if that is right, record them again: mvn -q package -pl benchmarks -am -Pquick"
                        + " && java -jar benchmarks/target/benchmarks.jar features > benchmarks/features.txt")
                .isEmpty();
    }

    @Test
    void recordedFileHasEachFeatureAndIsWrittenAsItWasRead() throws IOException {
        assertThat(FeatureLedger.read(RECORDED).toString().lines())
                .containsExactlyElementsOf(Files.readAllLines(RECORDED))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .endsWith(Feature.all().stream().map(Feature::name).toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({
        "put 1 10000 10000 1000 1000, 0",
        "put 1 19000 19000 1250 1250, 0",
        "put 1 10000 16000 1000 1000, 1",
        "put 1 21000 21000 1000 1000, 1",
        "put 1 10000 10000 1000 1300, 1",
        "get 1 10000 10000 1000 1000, 1"
    })
    void growthAmountsAndMissingRowsAreExcesses(String row, int excesses, @TempDir Path folder) throws IOException {
        FeatureLedger recorded = ledgerWith("put 1 10000 10000 1000 1000", folder);

        assertThat(ledgerWith(row, folder).excessesOver(recorded)).hasSize(excesses);
    }

    private static FeatureLedger ledgerWith(String row, Path folder) throws IOException {
        return FeatureLedger.read(Files.writeString(folder.resolve("features.txt"), "heading\n" + row + "\n"));
    }
}
