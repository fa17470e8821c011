package io.fluxgossip.benchmarks.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Loopback;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.libraries.Library;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures one cluster in which all members write. The last two nodes have a {@link Host} each, so that one can crash
 * and one can pause, and the others share one. Each child process ends when its stdin does, so none outlives the trial.
 */
public final class GossipTrial implements AutoCloseable {

    /** Longest wait until a cluster has formed. Among 64 nodes, Serf repairs a missed join only once a minute. */
    public static final Duration START_TIMEOUT = Duration.ofSeconds(150);

    /** Longest wait until all nodes agree on a failure. */
    public static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(60);

    /** Time after the last write of a load at which a delivery counts as missing. */
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(10);

    /** Percentage of all cores from which on they count as saturated. */
    private static final double SATURATED_PERCENT = 80;

    /** Deliveries per second of the busy load, to all nodes together. Two cores sustain that with most systems. */
    private static final int BUSY_DELIVERIES = 320;

    /** The optimizing compiler would occupy the cores for longer than a trial takes. */
    private static final List<String> JVM_OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** Size of the cluster in which the first host trains an AOT cache. It runs the seed and a node that joins. */
    private static final int TRAINING_NODES = 4;

    /** Number of ports that a cluster of any system may take. */
    private static final int PORTS_PER_CLUSTER = 150;

    private final String library;
    private final List<Process> hosts = new ArrayList<>();
    private final Observations observations;
    private final int nodes;
    private final int shortening;

    private int written;

    /** The time, and the CPU time and traffic of the cluster until then. */
    private record Usage(long nanos, long cpuNanos, double bytes) {

        Usage since(Usage before) {
            return new Usage(nanos - before.nanos, cpuNanos - before.cpuNanos, bytes - before.bytes);
        }

        double cpuPercent() {
            return 100.0 * cpuNanos / nanos / Runtime.getRuntime().availableProcessors();
        }

        double unlessSaturated(double time) {
            return cpuPercent() >= SATURATED_PERCENT ? GossipTables.SATURATED : time;
        }
    }

    /** The usage while some updates were written, their delays in ascending order, and their missing deliveries. */
    private record Load(Usage usage, List<Double> millis, int missing) {

        double percentile(int percent) {
            return usage.unlessSaturated(millis.get((millis.size() - 1) * percent / 100));
        }
    }

    private GossipTrial(String library, int nodes, int shortening) {
        this.library = library;
        this.nodes = nodes;
        this.shortening = shortening;
        observations = new Observations(nodes);
    }

    /** Returns the writes per second of the busy load, of all nodes together. */
    public static int busyRate(int nodes) {
        return Math.max(1, BUSY_DELIVERIES / nodes);
    }

    /** Returns the systems that are compared, without Serf if it is not installed. */
    public static List<String> systems() {
        return Stream.of(
                        "flux",
                        "flux key",
                        "flux fast detection",
                        "serf",
                        "serf local",
                        "scalecube",
                        "scalecube local",
                        "pekko",
                        "pekko tuned",
                        "jgroups",
                        "jgroups tuned")
                .filter(name ->
                        !name.startsWith("serf") || Library.serfVersion().isPresent())
                .toList();
    }

    /** Arguments: library, number of nodes, divisor of the durations. Prints the figures. */
    public static void main(String[] args) throws IOException, InterruptedException {
        String library = args[0];
        int nodes = Integer.parseInt(args[1]);
        // Some systems need a range of ports. A namespace has a free one below those that outgoing connections use.
        int port = Jvm.ISOLATES_NETWORK ? 20_000 : Ports.free();
        ProcessHandle.current().parent().ifPresent(parent -> {
            Future<?> _ = parent.onExit().thenRun(() -> System.exit(1));
        });
        try (GossipTrial trial = new GossipTrial(library, nodes, Integer.parseInt(args[2]))) {
            double seconds = trial.form(port, _ -> List.of());
            GossipTables.START.print(seconds);
            if (Double.isInfinite(seconds)) {
                return;
            }
            trial.measureWrites(trial.measureIdle());
            trial.measureFailures();
        }
        if (!library.startsWith("serf")) {
            GossipTables.CACHED_START.print(startWithAotCache(library, nodes, port));
        }
    }

    /** Trains the cache in a cluster of its own. Each cluster has other ports, since the earlier ones may be in use. */
    private static double startWithAotCache(String library, int nodes, int port)
            throws IOException, InterruptedException {
        Path cache = Files.createTempFile("gossip", ".aot");
        try (GossipTrial training = new GossipTrial(library, TRAINING_NODES, 1);
                GossipTrial trial = new GossipTrial(library, nodes, 1)) {
            training.form(
                    port + PORTS_PER_CLUSTER, host -> host == 0 ? List.of("-XX:AOTCacheOutput=" + cache) : List.of());
            for (Process host : training.hosts.reversed()) {
                host.getOutputStream().close();
                host.waitFor();
            }
            return trial.form(port + 2 * PORTS_PER_CLUSTER, _ -> List.of("-XX:AOTMode=on", "-XX:AOTCache=" + cache));
        } finally {
            Files.delete(cache);
        }
    }

    @Override
    public void close() {
        hosts.forEach(host -> host.destroyForcibly().onExit().join());
    }

    /**
     * Starts the seed, and then the other nodes.
     *
     * @param optionsOfHost returns further options for the JVM with a number
     * @return the seconds until they have formed a cluster; infinite if that has timed out
     */
    private double form(int port, IntFunction<List<String>> optionsOfHost) throws IOException, InterruptedException {
        for (int i = 0; i < 3; i++) {
            List<String> options = new ArrayList<>(JVM_OPTIONS);
            options.addAll(optionsOfHost.apply(i));
            Process host = new Jvm(Host.class).startWith(options, List.of(library, "" + port));
            hosts.add(host);
            new Thread(() -> host.inputReader(UTF_8).lines().forEach(observations::read)).start();
        }
        send(0, "start 0");
        boolean hasFormed = awaitMembers(START_TIMEOUT, 1);
        if (hasFormed) {
            IntStream.range(1, nodes).forEach(node -> send(node, "start " + node));
            hasFormed = awaitMembers(START_TIMEOUT, nodes);
        }
        return hasFormed ? (System.nanoTime() - observations.startNanos()) / 1e9 : Double.POSITIVE_INFINITY;
    }

    /** The 30 s span one period of Serf's full exchanges and of Flux Gossip's keepalives. */
    private Usage measureIdle() throws InterruptedException {
        Thread.sleep(5_000 / shortening);
        Usage before = usage();
        Thread.sleep(30_000 / shortening);
        Usage idle = usage().since(before);
        GossipTables.IDLE_BYTES.print(idle.bytes * 1e9 / idle.nanos / nodes);
        GossipTables.IDLE_CPU.print(idle.cpuPercent());
        return idle;
    }

    private void measureWrites(Usage idle) throws InterruptedException {
        write(busyRate(nodes), 64); // The warm-up.
        Load slow = write(1, 10);
        GossipTables.SLOW_MEDIAN.print(slow.percentile(50));

        Usage before = usage();
        Load busy = write(busyRate(nodes), 100);
        Thread.sleep(3_000 / shortening); // Gossip repeats an update after its last delivery.
        Usage all = usage().since(before);
        double bytes = all.bytes - idle.bytes * all.nanos / idle.nanos;
        int deliveries = (slow.millis.size() + busy.millis.size()) * (nodes - 1);
        GossipTables.BUSY_MEDIAN.print(busy.percentile(50));
        GossipTables.BUSY_LONGEST.print(busy.percentile(100));
        GossipTables.BUSY_CPU.print(busy.usage.cpuPercent());
        GossipTables.BYTES.print(bytes > 0 ? bytes / busy.millis.size() / nodes : Double.NaN);
        GossipTables.MISSING.print(100.0 * (slow.missing + busy.missing) / deliveries);
    }

    /** Lets the nodes write in rotation, and waits for the deliveries. */
    private Load write(int rate, int count) throws InterruptedException {
        List<Integer> updates =
                IntStream.range(written, written + count / shortening).boxed().toList();
        written += updates.size();
        Usage before = usage();
        long dueNanos = before.nanos;
        for (int update : updates) {
            send(update % nodes, "put " + update % nodes + " " + update);
            dueNanos += 1_000_000_000 / rate;
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
        }
        Usage usage = usage().since(before);
        await(DELIVERY_TIMEOUT, () -> updates.stream().allMatch(update -> observations.missing(update) == 0));
        return new Load(
                usage,
                updates.stream().map(observations::delayMillis).sorted().toList(),
                updates.stream().mapToInt(observations::missing).sum());
    }

    /** A failure is measured only if all nodes agree on the members before it. */
    private void measureFailures() throws IOException, InterruptedException {
        GossipTables.FALSE_ALARMS.print(observations.removals());
        if (!observations.agreeOn(nodes)) {
            return;
        }
        hosts.remove(2).destroyForcibly();
        if (measureDetection(GossipTables.CRASH_SUSPECTED, GossipTables.CRASH, nodes - 1)) {
            String pids =
                    processesOf(hosts.get(1)).map(process -> "" + process.pid()).collect(Collectors.joining(" "));
            // The script kills the processes when its stdin ends, since they cannot notice that themselves.
            String script = "trap '' HUP INT TERM; kill -STOP %1$s; read end; kill -KILL %1$s".formatted(pids);
            Process pause = new ProcessBuilder("sh", "-c", script).start();
            measureDetection(GossipTables.PAUSE_SUSPECTED, GossipTables.PAUSE, nodes - 2);
            pause.getOutputStream().close();
            pause.waitFor();
        }
    }

    private boolean measureDetection(Figure suspected, Figure removed, int survivors) throws InterruptedException {
        Usage before = usage();
        if (observations.hasSuspicions()) {
            printTime(suspected, before, await(MEMBERS_TIMEOUT, () -> observations.suspectAllBut(survivors)));
        }
        boolean isRemoved = awaitMembers(MEMBERS_TIMEOUT, survivors);
        // By default, Pekko leaves an unreachable member in the cluster.
        if (!library.startsWith("pekko")) {
            printTime(removed, before, isRemoved);
        }
        return isRemoved;
    }

    private void printTime(Figure figure, Usage before, boolean hasEnded) {
        Usage usage = usage().since(before);
        figure.print(usage.unlessSaturated(hasEnded ? usage.nanos / 1e9 : Double.POSITIVE_INFINITY));
    }

    private void send(int node, String command) {
        Process host = hosts.get(Math.max(0, node - (nodes - 3)));
        new PrintWriter(host.outputWriter(UTF_8), true).println(command);
    }

    private boolean awaitMembers(Duration timeout, int count) throws InterruptedException {
        return await(timeout, () -> observations.agreeOn(count));
    }

    private static boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
        long begin = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - begin > timeout.toNanos()) {
                return false;
            }
            Thread.sleep(20);
        }
        return true;
    }

    private Usage usage() {
        long cpuNanos = hosts.stream()
                .flatMap(GossipTrial::processesOf)
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
        Loopback traffic = Loopback.now();
        return new Usage(System.nanoTime(), cpuNanos, traffic == null ? Double.NaN : traffic.bytes());
    }

    private static Stream<ProcessHandle> processesOf(Process host) {
        return Stream.concat(Stream.of(host.toHandle()), host.descendants());
    }
}
