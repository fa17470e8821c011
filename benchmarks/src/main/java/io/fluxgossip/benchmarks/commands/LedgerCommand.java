package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.ledger.Cuts;
import io.fluxgossip.benchmarks.ledger.Event;
import io.fluxgossip.benchmarks.ledger.Ledger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code ledger}, which measures the costs of events and records them. */
@Command(
        name = "ledger",
        description = {
            "Simulate starts, joins, failures and writes, and count their bytes, messages, dials and open connections."
                    + " Prints the figures, and replaces their recorded values; other recorded values stay.",
            "Bytes are the frames that nodes send, without hellos and TCP. Dials are connections that were opened."
                    + " Checks are indirect probes and failed dials.",
            "Staleness is the longest time for which a key, at any subscriber, showed a replaced value or none and"
                    + " got no newer one. Copies are the bytes on a line, relative to the values that were new to"
                    + " its node. Heap is what a node retains, relative to a new node with the same data."
        })
final class LedgerCommand implements Callable<Integer> {

    private static final int MIN_NODES = 3;

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "<n>",
            description = "Sizes of clusters, 3 or more (default: those of each event, mostly 25,50,100,200).")
    private List<Integer> sizes = List.of();

    @Option(names = "--seeds", split = ",", paramLabel = "<seed>", description = "Random seeds (default: 1).")
    private List<Long> seeds = List.of(1L);

    @Option(
            names = "--events",
            split = ",",
            paramLabel = "<event>",
            description = "Events to measure: ${COMPLETION-CANDIDATES} (default: all).")
    private List<Event> events = List.of(Event.values());

    @Option(
            names = "--cuts",
            split = ",",
            paramLabel = "<kind>",
            description = "Kinds of cuts and crashes: breaking ends connections, silent drops packets (default: both).")
    private List<Cuts> cuts = List.of(Cuts.values());

    @Option(
            names = "--file",
            paramLabel = "<file>",
            description = "File of recorded values (default: benchmarks/ledger.txt).")
    private Path file = Path.of("benchmarks/ledger.txt");

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        sizes.forEach(nodes -> require(nodes >= MIN_NODES, "--nodes must be at least " + MIN_NODES + ", was " + nodes));
        Path directory = file.toAbsolutePath().resolveSibling("");
        require(Files.isDirectory(directory), "--file: there is no directory " + directory);
        Ledger recorded = readRecorded();
        Ledger measured = new Ledger();
        List<Ledger.Run> runs = Ledger.Run.all(events, cuts, seeds);
        long begin = System.nanoTime();
        int started = 0;
        int total = runs.stream().mapToInt(run -> sizesOf(run).size()).sum();
        for (Ledger.Run run : runs) {
            for (int nodes : sizesOf(run)) {
                started++;
                showProgress(begin, started + "/" + total + " " + run + ", " + nodes + " nodes");
                measured.putAll(Ledger.measure(run, nodes));
                // Written after each run, because a large cluster takes long, and may exhaust the heap.
                recorded.putAll(measured);
                Files.writeString(file, recorded.toString());
            }
        }
        command.commandLine().getOut().append(measured.toString()).flush();
        return 0;
    }

    private List<Integer> sizesOf(Ledger.Run run) {
        return sizes.isEmpty() ? run.event().sizes() : sizes;
    }

    private Ledger readRecorded() throws IOException {
        try {
            return Ledger.read(file);
        } catch (IllegalArgumentException malformed) {
            throw new ParameterException(command.commandLine(), "--file: " + malformed.getMessage());
        }
    }

    private void showProgress(long beginNanos, String step) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - beginNanos);
        command.commandLine()
                .getErr()
                .printf(Locale.ROOT, "%2d:%02d %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), step)
                .flush();
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(command.commandLine(), message);
        }
    }
}
