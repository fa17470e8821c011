package io.fluxgossip.benchmarks.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process with some nodes of a cluster, each with its own sockets. It reads {@code start NODE} and {@code put NODE
 * UPDATE}, prints the lines that {@link Observations} reads, and exits when stdin ends.
 */
final class Host {

    /** Time between two reports. Printing each line at once would delay the nodes. */
    private static final long REPORT_MILLIS = 100;

    private final Map<Integer, Running> nodes = new ConcurrentHashMap<>();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    private record Running(Node node, Node.Events updates) {}

    private Host() {}

    /** Arguments: library, port of node 0. */
    public static void main(String[] args) {
        try {
            new Host().serve(Library.named(args[0]), Integer.parseInt(args[1]));
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private void serve(Library library, int port) {
        Future<?> _ = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(this::print, 0, REPORT_MILLIS, TimeUnit.MILLISECONDS);
        // More starts at once would only wait for a core, until their joins time out.
        ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> threads.execute(() -> {
                    String[] words = line.split(" ", -1);
                    int number = Integer.parseInt(words[1]);
                    try {
                        if (words[0].equals("start")) {
                            report("starting", number, 0);
                            start(library, number, port);
                        } else {
                            put(number, Integer.parseInt(words[2]));
                        }
                    } catch (Exception failure) {
                        lines.add(Observations.FAILED + line + ": " + failure);
                    }
                }));
    }

    private void start(Library library, int number, int port) throws Exception {
        Node node = library.starter().start(number, port);
        Set<String> seen = ConcurrentHashMap.newKeySet();
        Consumer<String> subscriber = value -> {
            if (seen.add(value)) {
                report("received", number, updateOf(value));
            }
        };
        if (library.name().startsWith("jgroups")) {
            // The state transfer of its map fails if many nodes join at once.
            nodes.put(number, new Running(node, node.events(subscriber)));
        } else {
            Node.State state = node.state();
            state.subscribe(subscriber);
            nodes.put(number, new Running(node, value -> state.put("key-" + updateOf(value), value)));
        }
    }

    private static int updateOf(String value) {
        return Integer.parseInt(value, 0, value.indexOf('-'), 10);
    }

    /** Writes 64 random characters, since some systems compress their messages. */
    private void put(int number, int update) throws Exception {
        byte[] random = new byte[48];
        new Random(update).nextBytes(random);
        String value = (update + "-" + Base64.getEncoder().encodeToString(random)).substring(0, 64);
        report("written", number, update);
        Objects.requireNonNull(nodes.get(number)).updates.publish(value);
    }

    private void report(String kind, int node, int value) {
        lines.add("= " + kind + " " + node + " " + value + " " + System.nanoTime());
    }

    private void print() {
        nodes.forEach((number, running) -> {
            running.node.unsuspectedCount().ifPresent(count -> report("unsuspected", number, count));
            report("members", number, running.node.memberCount());
        });
        System.out.println(
                Stream.generate(lines::poll).takeWhile(Objects::nonNull).collect(Collectors.joining("\n")));
    }
}
