package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.simulator.Growth;
import io.fluxgossip.benchmarks.simulator.ZoneFailure;
import io.fluxgossip.benchmarks.tables.GrowthTable;
import io.fluxgossip.benchmarks.tables.ZoneTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** How convergence grows with the cluster, what the failure of a zone costs, and how fast the simulator is. */
@Command(
        name = "convergence",
        description =
                "Rounds until the last node has an update, from 10 nodes on, in the simulator, and what happens when a zone"
                        + " fails. Prints the speed of the simulator and the memory of an idle node to stderr, and writes a"
                        + " picture next to the page. The full size takes ten minutes and needs -Xmx8g.",
        mixinStandardHelpOptions = true)
final class GrowthCommand extends TablesCommand<GrowthCommand.Found> {

    private static final int LARGEST = 100_000;
    private static final int QUICKLY = 1_000;

    /** Sizes of clusters in which a zone fails. Each member connects to each other one, so the work grows with n². */
    private static final List<Integer> ZONED = List.of(30, 100, 400);

    private static final int LARGEST_ZONED = 2_000;

    /** What is on the page. */
    record Found(List<Growth.Row> rows, List<ZoneFailure.Row> zones) {}

    @Option(names = "--quick", description = "Up to a thousand nodes only.")
    private boolean quick;

    @Option(
            names = "--large-zone",
            description = "Also the end of a zone in a cluster of 2,000 nodes, which takes an hour more.")
    private boolean largeZone;

    @Override
    Found measure(CommandSpec command) {
        Growth growth =
                new Growth(quick ? QUICKLY : LARGEST, command.commandLine().getErr());
        growth.sayBytesOfAnIdleNode();
        List<ZoneFailure.Row> zones = new ArrayList<>(ZoneFailure.measure(quick ? ZONED.subList(0, 1) : ZONED));
        if (largeZone) {
            zones.add(ZoneFailure.measure(LARGEST_ZONED, ZoneFailure.Kind.PROCESSES_END));
        }
        return new Found(growth.measure(), zones);
    }

    @Override
    String tables(Found found) {
        return GrowthTable.of(found.rows()) + "\n" + ZoneTable.of(found.zones());
    }

    @Override
    int finish(Found found, CommandSpec command) throws IOException {
        if (page().isPresent()) {
            Files.writeString(picture(page().get()), GrowthTable.picture(found.rows()));
        }
        return 0;
    }

    /** {@code docs/convergence.svg} beside {@code docs/convergence.md}. */
    private static Path picture(Path page) {
        String name = page.getFileName().toString();
        String stem = name.contains(".") ? name.substring(0, name.lastIndexOf('.')) : name;
        return page.resolveSibling(stem.toLowerCase(Locale.ROOT) + ".svg");
    }
}
