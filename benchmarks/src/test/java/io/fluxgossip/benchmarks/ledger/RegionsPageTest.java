package io.fluxgossip.benchmarks.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;

/** The table of the guide to regions shows the recorded ledger. {@code -Dgossip.write=true} writes it again. */
class RegionsPageTest {

    private static final Path PAGE = Path.of("../docs/speed.md");

    private static final List<Map.Entry<String, String>> ROWS = List.of(
            Map.entry("millis-until-write-arrives", "A write has reached all instances"),
            Map.entry("millis-until-held-by-two", "`heldBy(Ack.of(2))` completes"),
            Map.entry("millis-until-held-by-all", "`heldBy(Ack.holders())` completes"),
            Map.entry("millis-until-converged", "`converged(Ack.holders())` shows a write"),
            Map.entry("millis-until-ready", "A new instance is ready"),
            Map.entry("millis-until-left", "An instance has left"));

    @Test
    void tableHasTheRecordedFigures() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.replaceFirst(
                "(?m)^\\| Seconds until .*\n(\\|.*\n)*",
                Matcher.quoteReplacement(table(Ledger.read(Path.of("ledger.txt")))));
        if (Boolean.getBoolean("gossip.write")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(Files.readString(PAGE)).contains("| Seconds until ").isEqualTo(expected);
    }

    private static String table(Ledger ledger) {
        StringBuilder table = new StringBuilder(
                "| Seconds until | 6, `sync()` | 6, `async(1 s)` | 30, `sync()` | 30, `async(1 s)` |\n");
        table.append("|---|---:|---:|---:|---:|\n");
        for (Map.Entry<String, String> row : ROWS) {
            table.append("| ").append(row.getValue());
            for (int nodes : Event.REGIONS_SYNC.sizes()) {
                for (Event event : List.of(Event.REGIONS_SYNC, Event.REGIONS_ASYNC)) {
                    double seconds = ledger.valueOf(new Ledger.Run(event, Cuts.BREAKING, 1), row.getKey(), nodes)
                                    .orElseThrow()
                                    .doubleValue()
                            / 1_000;
                    table.append(String.format(Locale.ROOT, seconds < 0.01 ? " | %.3f" : " | %.2f", seconds));
                }
            }
            table.append(" |\n");
        }
        return table.toString();
    }
}
