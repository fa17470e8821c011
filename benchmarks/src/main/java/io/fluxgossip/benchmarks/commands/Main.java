package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.caches.CacheTrial;
import io.fluxgossip.benchmarks.crash.CrashTrial;
import io.fluxgossip.benchmarks.edge.BurstTrial;
import io.fluxgossip.benchmarks.edge.Load;
import io.fluxgossip.benchmarks.endurance.Endurance;
import io.fluxgossip.benchmarks.gossip.GossipTables;
import io.fluxgossip.benchmarks.gossip.GossipTrial;
import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.journal.DurableWrites;
import io.fluxgossip.benchmarks.journal.JournalCosts;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Runner;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.ledger.Feature;
import io.fluxgossip.benchmarks.ledger.FeatureLedger;
import io.fluxgossip.benchmarks.ledger.ThinLineChart;
import io.fluxgossip.benchmarks.libraries.CacheLibrary;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.processes.Kind;
import io.fluxgossip.benchmarks.processes.ProcessRuns;
import io.fluxgossip.benchmarks.processes.ProcessTables;
import io.fluxgossip.benchmarks.released.ReleaseRuns;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import io.fluxgossip.benchmarks.simulator.Cell;
import io.fluxgossip.benchmarks.simulator.Growth;
import io.fluxgossip.benchmarks.simulator.Matrix;
import io.fluxgossip.benchmarks.simulator.ModeCosts;
import io.fluxgossip.benchmarks.simulator.Scenario;
import io.fluxgossip.benchmarks.simulator.StrategyCosts;
import io.fluxgossip.benchmarks.simulator.ZoneFailure;
import io.fluxgossip.benchmarks.steps.StepTrial;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.benchmarks.traffic.TrafficTrial;
import io.fluxgossip.benchmarks.views.FilterRates;
import io.fluxgossip.benchmarks.views.LiveMapReads;
import io.fluxgossip.benchmarks.views.RecordHeap;
import io.fluxgossip.benchmarks.views.ViewCosts;
import io.fluxgossip.benchmarks.views.ViewTables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The command line: one method per command. */
@Command(
        name = "benchmarks",
        description = "Benchmarks for Flux Gossip.",
        mixinStandardHelpOptions = true,
        subcommands = LedgerCommand.class,
        scope = ScopeType.INHERIT)
public final class Main {

    /** The libraries that {@code processes} and {@code report} measure by default. */
    static final List<String> IN_PROCESSES =
            List.of("flux", "flux inline", "jgroups tuned", "hazelcast tuned", "redis");

    public static void main(String[] args) {
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        Failures failures = new Failures();
        return new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(failures)
                .setExecutionExceptionHandler(failures);
    }

    // Comparisons with other libraries

    @Command(
            description =
                    "Rewrite sections of the benchmark page, each as soon as it is measured. All of them take about"
                            + " 110 minutes.")
    void report(
            @Option(
                            names = "--section",
                            split = ",",
                            paramLabel = "<name>",
                            description = "Sections to rewrite: processes, sustained, situations, crash, cluster16,"
                                    + " cluster64, bursts, traffic, memory (default: all).")
                    @Nullable
                    List<Section> sections,
            @Option(names = "--quick", description = "Run one turn, with smaller sizes.") boolean quick,
            @Option(
                            names = "--nodes",
                            split = ",",
                            paramLabel = "<n>",
                            defaultValue = "3",
                            description = "Numbers of processes (default: 3).")
                    List<Integer> nodes,
            @Option(
                            names = "--turns",
                            paramLabel = "<n>",
                            description = "Turns (default: 5 for processes, otherwise 3). The clusters have one.")
                    @Nullable
                    Integer turns,
            @Mixin Output out)
            throws Exception {
        out.defaultTo(Path.of("benchmarks/results/benchmarks.md"));
        out.require(turns == null || turns >= 1, "--turns must be at least 1, was " + turns);
        sizes(nodes, out);
        Consumer<String> progress = out.start();
        for (Section section : sections == null ? List.of(Section.values()) : sections) {
            int count = quick ? 1 : Objects.requireNonNullElse(turns, section == Section.PROCESSES ? 5 : 3);
            String command = "report --section " + section.name().toLowerCase(Locale.ROOT);
            String arguments = command + (quick ? " --quick" : " --turns " + count);
            Runner runner = new Runner(count, progress);
            switch (section) {
                case PROCESSES -> processes(nodes, count, null, out);
                case SITUATIONS, SUSTAINED -> {
                    Set<Kind> kinds = section == Section.SUSTAINED ? Set.of(Kind.SUSTAINED) : Kind.OF_SITUATIONS;
                    ProcessRuns runs = new ProcessRuns(inProcesses(IN_PROCESSES, out), count, 1, progress);
                    out.write(
                            section,
                            arguments,
                            ProcessTables.situations(
                                    runs.measure(kinds, List.of(3)).getFirst()));
                }
                case CRASH -> out.write(section, arguments, crash(quick, count, progress));
                case CLUSTER16, CLUSTER64 -> {
                    int size = section == Section.CLUSTER16 ? 16 : 64;
                    Map<String, Turns> results = new Runner(1, progress)
                            .measure(
                                    GossipTrial.systems(),
                                    _ -> new Jvm(GossipTrial.class, "128m"),
                                    "" + size,
                                    quick ? "10" : "1");
                    out.write(section, quick ? arguments : command, GossipTables.of(size, results));
                }
                case BURSTS -> out.write(section, arguments, bursts(runner));
                case TRAFFIC -> out.write(section, arguments, traffic(quick, runner));
                case MEMORY -> {
                    String heap = JmhRuns.heapText(new JmhRuns(JmhRuns.Size.QUICK, List.of(), progress).measure());
                    out.write(section, arguments, heap + "\n" + journalTable(quick, runner));
                }
            }
        }
    }

    private static String crash(boolean quick, int turns, Consumer<String> progress) throws InterruptedException {
        CrashTrial trial = new CrashTrial(quick ? 100_000 : 1_000_000, Duration.ofSeconds(quick ? 15 : 60), progress);
        Map<String, Optional<Path>> jars = new TreeMap<>(Map.of("flux", Optional.empty()));
        Library.baselineJar().ifPresent(jar -> jars.put(Library.BASELINE.name(), Optional.of(jar)));
        Map<String, Turns> results = Turns.measure(
                List.copyOf(jars.keySet()),
                turns,
                (name, _) -> trial.measure(jars.getOrDefault(name, Optional.empty())));
        return Table.byContender(
                        "Members with " + NumberText.count(trial.keys()) + " keys", results, name -> "`" + name + "`")
                .toString();
    }

    private static String bursts(Runner runner) throws IOException {
        List<String> loads = BurstTrial.LOADS.stream().map(Load::toString).toList();
        return Table.byContender("Burst between two nodes", runner.measure(BurstTrial.class, loads), load -> load)
                .toString();
    }

    private static String traffic(boolean quick, Runner runner) throws IOException {
        List<String> libraries =
                installed(List.of("flux", "jgroups tuned", "hazelcast tuned", "pekko", "scalecube", "redis"));
        Map<String, Turns> results = runner.measure(TrafficTrial.class, libraries);
        return Table.byContender(
                        "Library",
                        results,
                        name -> "`" + name + "`: " + Library.named(name).settings()) + "\n"
                + ScaleRuns.idleTraffic(new ScaleRuns(quick, runner.progress()).idleNodes());
    }

    private static String journalTable(boolean quick, Runner runner) throws IOException {
        int entries = quick ? 50_000 : 1_000_000;
        Map<String, Turns> results =
                runner.measure(List.of("Value"), _ -> new Jvm(JournalCosts.class, "6g"), "" + entries);
        return Table.byFigure(
                        "Durable topic, " + NumberText.count(entries) + " entries of 80 B, synced each second", results)
                .toString();
    }

    @Command(
            description =
                    "Measure the delay from a write to the last subscriber with one process per node, in turn with"
                            + " JGroups, Hazelcast and Redis: at 500 to 100,000 updates a second, in bursts, in new processes,"
                            + " and for events. Writes the load curve of the first size as a picture next to the page."
                            + " Takes about 25 minutes.")
    void processes(
            @Option(
                            names = "--nodes",
                            split = ",",
                            paramLabel = "<n>",
                            defaultValue = "3",
                            description = "Sizes of clusters, 2 to 64 (default: 3).")
                    List<Integer> nodes,
            @Option(
                            names = "--turns",
                            paramLabel = "<n>",
                            defaultValue = "5",
                            description = "Turns of each library (default: 5).")
                    int turns,
            @Option(
                            names = "--peer",
                            paramLabel = "<peer>",
                            description = "Library to measure, such as jgroups; can be repeated (default: flux,"
                                    + " 'flux inline', 'jgroups tuned', 'hazelcast tuned' and redis, if redis-server"
                                    + " is installed).")
                    @Nullable
                    List<String> peers,
            @Mixin Output out)
            throws IOException {
        out.require(turns >= 1, "--turns must be at least 1, was " + turns);
        List<Library> libraries = inProcesses(peers == null ? IN_PROCESSES : peers, out);
        List<ProcessRuns.Result> results =
                new ProcessRuns(libraries, turns, 1, out.start()).measure(Kind.OF_SPEED, sizes(nodes, out));
        String picture = "";
        Page page = out.page();
        if (page != null) {
            Files.writeString(page.picture(), ProcessTables.picture(results.getFirst()));
            picture = "![Median delay against offered load](" + page.picture().getFileName() + ")\n\n";
        }
        String arguments = "processes --turns " + turns
                + (nodes.equals(List.of(3))
                        ? ""
                        : " --nodes " + nodes.stream().map(String::valueOf).collect(Collectors.joining(",")))
                + (peers == null ? "" : " --peer '" + String.join("' --peer '", peers) + "'");
        out.write(Section.PROCESSES, arguments, picture + ProcessTables.of(results));
    }

    @Command(
            description = "Measure hit rate, delay and bytes of caches under evictions, against Hazelcast and Redis,"
                    + " which needs redis-server. Takes 10 minutes.")
    void caches(
            @Option(
                            names = "--rate",
                            paramLabel = "<n>",
                            defaultValue = "1000",
                            description = "Evictions per second, 10 to 10,000 (default: 1000).")
                    int rate,
            @Option(
                            names = "--peer",
                            paramLabel = "<peer>",
                            description = "Cache to measure: ${COMPLETION-CANDIDATES}; can be repeated (default: all).")
                    @Nullable
                    List<CacheLibrary> peers,
            @Mixin Output out)
            throws IOException {
        out.require(rate >= 10 && rate <= 10_000, "--rate must be 10 to 10,000, was " + rate);
        List<CacheLibrary> libraries = peers == null ? List.of(CacheLibrary.values()) : peers;
        Map<String, Turns> results = new Runner(3, out.start())
                .measure(CacheTrial.class, libraries.stream().map(Enum::name).toList(), "" + rate);
        out.write(Table.byContender(
                        "Cache", results, name -> CacheLibrary.valueOf(name).description())
                .toString());
    }

    @Command(
            description = "Measure writes of 1, 10 and 1,000 keys and of large values until all readers have them: in a"
                    + " plain topic, an ordered one, with a cluster key, and with Redis if it is installed. Takes ten"
                    + " minutes.")
    void steps(@Mixin Output out) throws IOException {
        List<String> libraries = installed(List.of("flux", "flux ordered", "flux key", "redis"));
        out.write(Table.byFigure("Step", new Runner(3, out.start()).measure(StepTrial.class, libraries))
                .toString());
    }

    @Command(
            description = "Simulate each feature at two sizes, and print the bytes that it allocates and sends, as"
                    + " recorded in benchmarks/features.txt. Takes a minute.")
    void features() {
        FeatureLedger ledger = new FeatureLedger();
        Feature.all().forEach(ledger::measure);
        System.out.print(ledger);
    }

    @Command(
            description = "Measure CPU time, allocations and heap of views with 1,000 and 1,000,000 keys, and compare a"
                    + " filter with Hazelcast's continuous query cache. Takes ten minutes and needs -Xmx4g.")
    void views(@Mixin Output out) throws IOException {
        Consumer<String> progress = out.start();
        List<ViewCosts.Row> costs = new ArrayList<>();
        for (ViewCosts.Pipeline pipeline : ViewCosts.Pipeline.values()) {
            progress.accept("views: " + pipeline);
            for (ViewCosts.Encoding encoding : ViewCosts.Encoding.values()) {
                costs.add(ViewCosts.measure(pipeline, encoding, 1_000, 1));
                costs.add(ViewCosts.measure(pipeline, encoding, 1_000_000, 1));
            }
        }
        costs.add(ViewCosts.measure(ViewCosts.Pipeline.FILTER, ViewCosts.Encoding.TRIVIAL, 1_000, 1_000));
        progress.accept("views: rates");
        out.write(ViewTables.of(costs, FilterRates.measure(100_000))
                + ViewTables.reads(LiveMapReads.measure(100_000))
                + ViewTables.records(RecordHeap.measure(100_000)));
    }

    // Flux Gossip alone

    @Command(description = "Measure time and allocations of single operations with JMH, and the heap per entry.")
    void jmh(
            @Option(names = "--quick", description = "Run few, short iterations; takes some minutes.") boolean quick,
            @Mixin Output out)
            throws Exception {
        out.write(JmhRuns.table(
                new JmhRuns(quick ? JmhRuns.Size.QUICK : JmhRuns.Size.FULL, JmhRuns.ALL, out.start()).measure()));
    }

    @Command(
            description =
                    "Measure the cost of writing and reading a durable topic of a million entries, in five JVMs in"
                            + " sequence. Takes five minutes.")
    void journal(@Option(names = "--quick", description = "Use 50,000 entries.") boolean quick, @Mixin Output out)
            throws IOException {
        out.write(journalTable(quick, new Runner(5, out.start())));
    }

    @Command(
            description =
                    "Measure writes that wait for the disk, and those of Redis if it is installed. Takes two minutes.")
    void durable(
            @Option(names = "--quick", description = "Measure each load for half a second.") boolean quick,
            @Mixin Output out)
            throws IOException {
        out.write(DurableWrites.table(new DurableWrites(Duration.ofMillis(quick ? 500 : 8_000)).measure(out.start())));
    }

    @Command(
            description =
                    "Let three nodes write as fast as they can for two minutes, and report memory and delay over time."
                            + " Exits with 1 if an update was refused or lost.")
    int endurance(@Option(names = "--quick", description = "Run for 20 seconds.") boolean quick, @Mixin Output out)
            throws Exception {
        Endurance.Result result = new Endurance(Duration.ofSeconds(quick ? 20 : 120), out.start()).measure();
        out.write(Endurance.table(result));
        return result.refused() == 0 && result.lost() == 0 ? 0 : 1;
    }

    @Command(
            description =
                    "Measure the CPU time of an idle node, a topic, a key and a write among growing numbers of nodes,"
                            + " topics, keys and subscribers. Needs -Xmx4g.")
    void scale(
            @Option(names = "--quick", description = "Leave out the largest size of each kind.") boolean quick,
            @Mixin Output out)
            throws IOException {
        out.write(ScaleRuns.tables(new ScaleRuns(quick, out.start()).measure()));
    }

    @Command(
            description =
                    "Compare CPU time, allocations and packets of this build with those of the last release, and list"
                            + " what has grown by more than 10 %%. Run it in a checkout with the whole history. Takes"
                            + " seven minutes; the first run builds the release, which takes two more.")
    void release(@Mixin Output out) throws Exception {
        Path script = Path.of(".ci", "baseline");
        out.require(Files.isExecutable(script), "there is no " + script + " here; run this in the root of a checkout");
        Consumer<String> progress = out.start();
        Process build = new ProcessBuilder(script.toAbsolutePath().toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String folder = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (build.waitFor() != 0) {
            throw new IOException("the last release could not be built");
        }
        out.write(new ReleaseRuns(Path.of(folder), progress).measure());
    }

    // Simulations

    @Command(description = "Simulate the traffic and the delay of each mode under six loads.")
    void modes(@Mixin Output out) throws IOException {
        Consumer<String> progress = out.start();
        Map<ModeCosts.Load, List<ModeCosts.Result>> results = new LinkedHashMap<>();
        for (ModeCosts.Load load : ModeCosts.LOADS) {
            progress.accept("modes: " + load);
            results.put(
                    load,
                    ModeCosts.MODES.stream()
                            .map(mode -> ModeCosts.measure(load, mode.getValue()))
                            .toList());
        }
        out.write(ModeCosts.tables(results));
    }

    @Command(
            name = "thin-line",
            description = "Simulate each mode on a thin line, and draw staleness against offered load.")
    void thinLine(
            @Option(
                            names = "--picture",
                            paramLabel = "<file>",
                            defaultValue = "docs/internals/thin-line.svg",
                            description = "File of the picture (default: ${DEFAULT-VALUE}).")
                    Path picture)
            throws IOException {
        Files.writeString(picture, ThinLineChart.svg(System.err::println));
    }

    @Command(description = "Simulate the messages, bytes and time of one update, for each dissemination strategy.")
    void costs(
            @Option(names = "--quick", description = "Simulate ten nodes and a few updates.") boolean quick,
            @Mixin Output out)
            throws IOException {
        out.start();
        out.write(
                StrategyCosts.tables(new StrategyCosts(quick ? Scenario.few() : Scenario.all(), out.err()).measure()));
    }

    @Command(
            description =
                    "Simulate the bytes sent until two nodes are equal, for each form of digest and kind of difference."
                            + " Exits with 1 if the default costs more than 1.3 times the best plus 64 bytes.")
    int reconciliation(
            @Option(names = "--quick", description = "Simulate a hundred keys.") boolean quick, @Mixin Output out)
            throws IOException {
        Consumer<String> progress = out.start();
        List<Cell> cells = quick ? Cell.few() : Cell.all();
        AtomicInteger done = new AtomicInteger();
        List<Matrix.Row> rows = new Matrix(
                        cells, row -> progress.accept(done.incrementAndGet() + "/" + cells.size() + " " + row.cell()))
                .measure();
        out.write(Matrix.table(rows).toString());
        List<Matrix.Row> over = rows.stream().filter(row -> !row.holds()).toList();
        over.forEach(row -> progress.accept("over the bound of " + row.bound() + " bytes: " + row));
        return over.isEmpty() ? 0 : 1;
    }

    @Command(
            description =
                    "Simulate the rounds until the last of 10 to 100,000 nodes has an update, and the failure of a"
                            + " zone. Prints the speed of the simulator and the memory of an idle node to stderr, and"
                            + " writes a picture next to the page. Takes ten minutes and needs -Xmx8g.")
    void convergence(
            @Option(names = "--quick", description = "Simulate at most a thousand nodes.") boolean quick,
            @Option(names = "--large-zone", description = "Also end a zone among 2,000 nodes; takes another hour.")
                    boolean largeZone,
            @Mixin Output out)
            throws IOException {
        out.start();
        Growth growth = new Growth(quick ? 1_000 : 100_000, out.err());
        growth.sayBytesOfAnIdleNode();
        // These clusters are smaller, because each member connects to each other one.
        List<ZoneFailure.Row> zones = new ArrayList<>(ZoneFailure.measure(quick ? List.of(30) : List.of(30, 100, 400)));
        if (largeZone) {
            zones.add(ZoneFailure.measure(2_000, ZoneFailure.Kind.PROCESSES_END));
        }
        List<Growth.Row> rows = growth.measure();
        out.write(Growth.table(rows) + "\n" + ZoneFailure.table(zones));
        Page page = out.page();
        if (page != null) {
            Files.writeString(page.picture(), Growth.picture(rows));
        }
    }

    // Arguments

    private static List<Integer> sizes(List<Integer> sizes, Output out) {
        sizes.forEach(
                size -> out.require(size >= 2 && size <= 64, "--nodes: a cluster has 2 to 64 nodes, not " + size));
        return sizes;
    }

    /** Leaves Redis out if its server is not installed. */
    private static List<String> installed(List<String> libraries) {
        return libraries.stream()
                .filter(name ->
                        !Library.named(name).isRedis() || Library.redisVersion().isPresent())
                .toList();
    }

    /** Returns the installed libraries with these names, and any baseline. */
    private static List<Library> inProcesses(List<String> names, Output out) {
        List<String> valid = Library.ALL.stream()
                .filter(library -> library.spansProcesses() || library.isRedis())
                .map(Library::name)
                .toList();
        names.forEach(name ->
                out.require(valid.contains(name), "--peer: there is no library '" + name + "'; choose from " + valid));
        List<Library> libraries = new ArrayList<>(
                installed(names).stream().distinct().map(Library::named).toList());
        Library.baselineJar().ifPresent(jar -> {
            out.require(Files.isRegularFile(jar), "-Dbaseline.jar: there is no file '" + jar + "'");
            libraries.add(Library.BASELINE);
        });
        return libraries;
    }
}
