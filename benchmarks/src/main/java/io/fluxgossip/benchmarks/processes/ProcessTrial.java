package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Loopback;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.libraries.Library;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of one library, with a {@link Member} process per node. The first process writes. Methods throw an {@link
 * UncheckedIOException} if a process has ended or does not answer.
 */
final class ProcessTrial implements AutoCloseable {

    /** Time after which a process that does not answer is killed, so that it does not stop the other libraries. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);

    /** Missing updates count as lost after this time without a delivery, or this long after the last write. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);

    /** Processes count as idle if each uses less than this share of a core during {@link #IDLE_WINDOW}. */
    private static final double IDLE_SHARE = 0.05;

    private static final Duration IDLE_WINDOW = Duration.ofMillis(200);

    /** Largest number of windows for which a trial waits until the processes are idle. */
    private static final int IDLE_WINDOWS = 25;

    /** Updates per second, multiplied by the number of nodes, at the start of the warm-up. */
    private static final int WARM_UP_DELIVERIES = 12_000;

    /** The loads of one round of the warm-up, each for a second. They are the same for every library. */
    private static final List<Integer> WARM_UP_LOADS = List.of(5_000, 20_000, 20_000, 50_000, 50_000, 50_000, 50_000);

    /** Share of the CPU time of a round below which the JIT compilers count as resting. */
    private static final double RESTING_SHARE = 0.05;

    /** Number of series of a million reads that warm up a reader in each turn. */
    private static final int WARM_UP_READS = 10;

    /** Time after which the events of a turn have expired. Those of two turns would nearly fill their topic. */
    private static final Duration REST = Duration.ofSeconds(31);

    private final List<Process> processes = new ArrayList<>();
    private final Kind kind;
    private final int nodes;
    private final int shortening;
    private final Path file;
    private final Timestamps timestamps;
    private int next = Member.FIRST_UPDATE;
    private int lost;
    private boolean isFirstTurn = true;

    /** The processes that the first node has started. Their CPU time counts too. */
    private List<ProcessHandle> servers = List.of();

    /** Time that the last process has needed to join. */
    private long joinNanos;

    /** CPU time that the JIT compilers of all processes have used until the end of the warm-up. */
    private double warmUpCompilerMillis;

    /** When the last step ended. */
    private long end = System.nanoTime();

    /** When the last step began. */
    private long begin;

    /** CPU time of all processes, without their JIT compilers, per update while the last step was written. */
    private double cpuMillisPerUpdate;

    /** @param shortening divides the number of updates in each step; 1 for a measurement */
    ProcessTrial(Kind kind, int nodes, int shortening) throws IOException {
        this.kind = kind;
        this.nodes = nodes;
        this.shortening = shortening;
        // A file on a disk could stall a node while the system writes it back.
        Path memory = Path.of("/dev/shm");
        file = Files.createTempFile(
                Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir")), "timestamps", null);
        file.toFile().deleteOnExit();
        timestamps = new Timestamps(file, nodes);
    }

    /** Starts the processes, and begins to warm them up unless their first updates are to be measured. */
    void start(Library library) throws IOException {
        startProcesses(library, kind.usesArchive() ? train(library) : List.of());
        awaitIdle();
        if (kind == Kind.RARELY_CONFIRMED || kind == Kind.CONVERGED) {
            // At a higher rate, only one of the two would run its code for each write.
            run(new Step(500, 25, 1));
        } else if (kind == Kind.SUSTAINED) {
            // The JIT compilers need 100 s of this load, which are more updates than one step can record.
            run(new Step(500_000, 10_000, 1));
            run(new Step(500_000, 10_000, 1));
        } else if (!kind.startsAfresh()) {
            run(firstUpdates());
        }
        warmUpCompilerMillis = compilerMillis();
    }

    private Step firstUpdates() {
        return new Step(24_000, WARM_UP_DELIVERIES / nodes, 1);
    }

    /** Runs one round of the warm-up, and returns whether the JIT compilers have rested during it. */
    boolean warmUp() {
        double cpuBefore = cpuMillis();
        double compilersBefore = compilerMillis();
        if (kind == Kind.EIGHT_NODES) {
            run(firstUpdates());
        } else {
            rest();
            WARM_UP_LOADS.forEach(load -> run(Step.load(load)));
            run(Step.burst(1));
            run(Step.burst(8));
        }
        run(Step.load(LoadCurve.LOADS.getFirst()));
        warmUpCompilerMillis = compilerMillis();
        return warmUpCompilerMillis - compilersBefore < RESTING_SHARE * (cpuMillis() - cpuBefore);
    }

    /** Lets the events of earlier steps expire. State and the other libraries pause as long, so that all are alike. */
    private void rest() {
        long until = end + REST.toNanos() / shortening;
        while (kind.hasLoadCurve() && until - System.nanoTime() > 0) {
            LockSupport.parkNanos(until - System.nanoTime());
        }
    }

    private void startProcesses(Library library, List<String> optionsOfLast) throws IOException {
        Jvm jvm = new Jvm(Member.class, "512m");
        if (library.equals(Library.BASELINE)) {
            jvm = jvm.preferring(Library.baselineJar().orElseThrow());
        }
        String port = String.valueOf(Ports.free());
        for (int number = 0; number < nodes; number++) {
            if (kind == Kind.START || kind == Kind.CACHED_START) {
                awaitIdle();
            }
            List<String> arguments =
                    List.of(library.name(), kind.name(), "" + number, "" + nodes, port, file.toString());
            List<String> options = new ArrayList<>(kind.jvmOptions());
            options.addAll(number == nodes - 1 ? optionsOfLast : List.of());
            processes.add(jvm.startWith(options, arguments));
            joinNanos = answerOf(processes.get(number));
        }
        servers = processes.getFirst().children().toList();
    }

    /** Writes an AOT cache in a cluster of its own, and returns the options that use it. */
    private List<String> train(Library library) throws IOException {
        try (ProcessTrial training = new ProcessTrial(kind, nodes, shortening)) {
            training.startProcesses(library, List.of("-XX:AOTCacheOutput=" + aotCache()));
            Process trained = training.processes.get(nodes - 1);
            trained.getOutputStream().close();
            if (!Jvm.succeeds(trained, ANSWER_TIMEOUT, line -> {})
                    || !aotCache().exists()) {
                throw new UncheckedIOException(new IOException("the training run has written no AOT cache"));
            }
        }
        return List.of("-XX:AOTMode=on", "-XX:AOTCache=" + aotCache());
    }

    private File aotCache() {
        return new File(System.getProperty("java.io.tmpdir"), file.getFileName() + ".aot");
    }

    /** Measures one turn. */
    Map<Figure, Double> measure() {
        lost = 0;
        Map<Figure, Double> figures = new LinkedHashMap<>(
                switch (kind) {
                    case STATE, FIRST_UPDATES, EVENTS, COUNTERS, CONFIRMED -> measureSpeed();
                    case SUSTAINED -> measureSustained();
                    case STALL -> measureStall();
                    case EIGHT_NODES -> measureCosts();
                    case TLS ->
                        Map.of(
                                Figures.BURST,
                                run(Step.burst(1)).perSecond(),
                                Figures.PARALLEL_BURST,
                                run(Step.burst(8)).perSecond());
                    case JOIN ->
                        Map.of(Figures.JOIN_TIME, joinNanos / 1e9, Figures.HEAP, ask(nodes - 1, Member.HEAP) / 1e6);
                    case START, CACHED_START, CACHED_JOIN -> Map.of(Figures.JOIN_TIME, joinNanos / 1e9);
                    case READS, DECODED_READS, JSON_READS, LIVE_MAP_READS -> measureReads();
                    case REMOTE_READS -> measureRemoteReads();
                    case RARELY_CONFIRMED, CONVERGED -> {
                        Spread millis = run(new Step(100, 20, 1)).millis();
                        yield Map.of(Figures.MEDIAN, millis.median(), Figures.P99, millis.percentile(99));
                    }
                });
        // There is one warm-up. Its figure in each turn would look like several measurements that agree.
        if (isFirstTurn && (kind.hasLoadCurve() || kind == Kind.EIGHT_NODES)) {
            figures.put(Figures.COMPILING, warmUpCompilerMillis / 1e3);
        }
        isFirstTurn = false;
        figures.put(Figures.LOST, (double) lost);
        return figures;
    }

    /** Stops the last process for as long as the writes take. The second one stays healthy. */
    private Map<Figure, Double> measureStall() {
        Step step = new Step(10_000, 2_000, 1);
        Step shortened = step.shortenedBy(shortening);
        signalLast("STOP");
        CompletableFuture<Long> resumed = CompletableFuture.supplyAsync(
                () -> {
                    long nanos = System.nanoTime();
                    signalLast("CONT");
                    return nanos;
                },
                CompletableFuture.delayedExecutor(shortened.dueNanos(shortened.count()), TimeUnit.NANOSECONDS));
        run(step);
        Deliveries healthy = deliveriesAt(IntStream.of(1), shortened);
        return Map.of(
                Figures.WRITTEN,
                healthy.percentWrittenBefore(resumed.join()),
                Figures.HEALTHY_DELAY,
                healthy.millis().max());
    }

    private void signalLast(String signal) {
        try {
            new ProcessBuilder(
                            "sh",
                            "-c",
                            "kill -" + signal + " " + processes.get(nodes - 1).pid())
                    .start()
                    .onExit()
                    .join();
        } catch (IOException noShell) {
            throw new UncheckedIOException(noShell);
        }
    }

    private Map<Figure, Double> measureCosts() {
        Step step = Step.load(LoadCurve.LOADS.getFirst());
        Loopback before = Loopback.now();
        run(step);
        Loopback after = Loopback.now();
        double bytes = before == null || after == null
                ? Double.NaN
                : after.since(before).bytes();
        return Map.of(
                Figures.CPU,
                cpuMillisPerUpdate,
                Figures.BYTES,
                bytes / step.shortenedBy(shortening).count());
    }

    /** A step ends early if its writer falls behind, so further steps write the remaining keys. */
    private void writeEachKey() {
        int last = next + Step.KEYS;
        while (next < last) {
            Deliveries deliveries = write(new Step(last - next, 2_000 * shortening, 1));
            next -= deliveries.unwritten();
        }
    }

    private Map<Figure, Double> measureReads() {
        writeEachKey();
        IntStream.range(0, 1 + WARM_UP_READS / shortening).forEach(warmUp -> ask(nodes - 1, Member.READ));
        awaitIdle();
        return Map.of(Figures.READ, ask(nodes - 1, Member.READ) / 1e6);
    }

    /** Counts all processes, since the client's event loop and the server do most of the work. */
    private Map<Figure, Double> measureRemoteReads() {
        writeEachKey();
        IntStream.range(0, 3).forEach(warmUp -> ask(nodes - 1, Member.READ_ONCE));
        double before = cpuMillis() - compilerMillis();
        ask(nodes - 1, Member.READ_ONCE);
        return Map.of(Figures.READ, (cpuMillis() - compilerMillis() - before) * 1e6 / Step.KEYS);
    }

    private Map<Figure, Double> measureSpeed() {
        rest();
        int lowest = LoadCurve.LOADS.getFirst();
        Deliveries light = run(kind == Kind.FIRST_UPDATES ? new Step(500, 100, 1) : Step.load(lowest));
        Spread millis = light.millis();
        Map<Figure, Double> figures = new LinkedHashMap<>();
        figures.put(Figures.MEDIAN, millis.median());
        figures.put(Figures.P99, millis.percentile(99));
        if (kind == Kind.FIRST_UPDATES) {
            figures.put(Figures.MEMORY, residentMegabytes(processes.get(nodes - 1)));
        } else {
            figures.put(Figures.CPU, cpuMillisPerUpdate);
            if (kind.hasLoadCurve()) {
                figures.putAll(kind == Kind.STATE ? measureCurve(light) : measureBusy());
                figures.put(Figures.BURST, run(Step.burst(1)).perSecond());
                figures.put(Figures.PARALLEL_BURST, run(Step.burst(8)).perSecond());
            }
        }
        return figures;
    }

    private Map<Figure, Double> measureCurve(Deliveries ofLowestLoad) {
        return LoadCurve.measure(load ->
                (load == LoadCurve.LOADS.getFirst() ? ofLowestLoad : run(Step.load(load))).offeredMedianMillis());
    }

    /** The step spans several collections, which a percentile of one second could miss. */
    private Map<Figure, Double> measureBusy() {
        Deliveries busy = run(new Step(100_000, 20_000, 1));
        return Map.of(
                Figures.BUSY_MEDIAN,
                Math.min(busy.offeredMedianMillis(), LoadCurve.OVERLOADED_MILLIS),
                Figures.BUSY_P99,
                busy.millis().percentile(99));
    }

    /** Writes for a minute, and measures the last 20 s. Events have been expiring for 10 s by then. */
    private Map<Figure, Double> measureSustained() {
        Deliveries all = run(new Step(600_000, 10_000, 1));
        Spread millis = all.millisFrom(400_000 / shortening);
        return Map.of(Figures.MEDIAN, millis.median(), Figures.P99, millis.percentile(99));
    }

    private long ask(int node, String command) {
        new PrintWriter(processes.get(node).outputWriter(StandardCharsets.UTF_8), true).println(command);
        return answerOf(processes.get(node));
    }

    private Deliveries run(Step full) {
        return write(full.shortenedBy(shortening));
    }

    private Deliveries write(Step step) {
        timestamps.reset(next);
        double cpuBefore = cpuMillis() - compilerMillis();
        begin = ask(0, next + " " + step.count() + " " + step.rate() + " " + step.threads());
        cpuMillisPerUpdate = (cpuMillis() - compilerMillis() - cpuBefore) / step.count();
        next += step.count();
        Deliveries deliveries = awaitDeliveries(step);
        lost += deliveries.lost();
        end = System.nanoTime();
        if (kind != Kind.FIRST_UPDATES) {
            awaitIdle();
        }
        return deliveries;
    }

    /** Waits as long as updates arrive, so that a slow library loses none, and leaves no backlog for the next step. */
    private Deliveries awaitDeliveries(Step step) {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        long lastDelivery = System.nanoTime();

        int missing = step.count();
        while (true) {
            LockSupport.parkNanos(POLL.toNanos());
            if (!processes.stream().allMatch(Process::isAlive)) {
                throw new UncheckedIOException(new IOException("a process has ended"));
            }
            Deliveries deliveries = deliveriesAt(IntStream.range(1, nodes), step);
            long now = System.nanoTime();
            lastDelivery = deliveries.lost() < missing ? now : lastDelivery;
            missing = deliveries.lost();
            if (missing == 0 || now > deadline || now - lastDelivery > SILENCE.toNanos()) {
                return deliveries;
            }
        }
    }

    private Deliveries deliveriesAt(IntStream receivers, Step step) {
        List<long[]> arrivals = receivers
                .mapToObj(node -> timestamps.row(Timestamps.arrivalsAt(node), step.count()))
                .toList();
        return new Deliveries(
                step,
                begin,
                kind.hasEvents() ? step.count() : Step.KEYS,
                timestamps.row(Timestamps.WRITES, step.count()),
                arrivals);
    }

    /** Waits for the JIT compilers, so that neither the next step nor the next library pays for this one. */
    private void awaitIdle() {
        for (int window = 0; window < IDLE_WINDOWS / shortening; window++) {
            double before = cpuMillis();
            LockSupport.parkNanos(IDLE_WINDOW.toNanos());
            if (cpuMillis() - before <= IDLE_SHARE * nodes * IDLE_WINDOW.toMillis()) {
                return;
            }
        }
    }

    private double cpuMillis() {
        return Stream.concat(processes.stream().map(Process::toHandle), servers.stream())
                .mapToDouble(process -> process.info()
                        .totalCpuDuration()
                        .map(time -> time.toNanos() / 1e6)
                        .orElse(Double.NaN))
                .sum();
    }

    /** Returns the CPU time of the JIT compilers' threads; 0 on systems other than Linux. */
    private double compilerMillis() {
        double millis = 0;
        for (Process process : processes) {
            File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
            for (File thread : threads == null ? new File[0] : threads) {
                millis += compilerMillis(thread.toPath());
            }
        }
        return millis;
    }

    private static double compilerMillis(Path thread) {
        try {
            if (!Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                return 0;
            }
            return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]) / 1e6;
        } catch (IOException ended) {
            return 0;
        }
    }

    private static double residentMegabytes(Process process) {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024 / 1e6)
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }

    /** Reads the next answer of a {@link Member}. Other lines are output of the library, or an exception. */
    private static long answerOf(Process process) {
        CompletableFuture<Void> watchdog = Jvm.killAfter(process, ANSWER_TIMEOUT);
        try {
            String last = "";
            for (String line;
                    (line = process.inputReader(StandardCharsets.UTF_8).readLine()) != null;
                    last = line) {
                if (line.startsWith("=")) {
                    return Long.parseLong(line.substring(1));
                }
            }
            throw new IOException("a process has ended or did not answer in time; its last output: " + last);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } finally {
            watchdog.cancel(false);
        }
    }

    @Override
    public void close() {
        processes.stream().flatMap(Process::children).forEach(ProcessHandle::destroyForcibly);
        boolean unusedArchive = aotCache().delete();
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        // Windows cannot delete a mapped file.
        var _ = file.toFile().delete();
    }
}
