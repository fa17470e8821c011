package io.fluxgossip.benchmarks.events;

import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Spread;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs the trials of all libraries in turn, each in a JVM of its own. */
public record EventRuns(List<EventPeer> peers, List<Integer> sizes, int runs, Jvm jvm, Consumer<String> progress) {

    private static final Duration AT_MOST = Duration.ofMinutes(10);

    /** The results of one library in one size. */
    public record Result(EventPeer peer, int nodes, Spread millis, Spread rate) {}

    /** Measures all of them. */
    public List<Result> measure() throws IOException {
        List<Result> results = new ArrayList<>();
        for (int nodes : sizes) {
            Map<String, List<Double>> millis = new TreeMap<>();
            Map<String, List<Double>> rates = new TreeMap<>();
            for (int run = 1; run <= runs; run++) {
                for (EventPeer peer : peers) {
                    progress.accept("events: " + nodes + " nodes, run " + run + " of " + runs + ", " + peer.name());
                    List<Double> figures = new ArrayList<>();
                    String broken = jvm.run(
                            List.of("event-trial", "--peer", peer.name(), "--nodes", String.valueOf(nodes)),
                            AT_MOST,
                            line -> read(line, figures));
                    if (broken != null || figures.size() < 2) {
                        progress.accept(peer.name() + ": " + broken);
                    } else {
                        millis.computeIfAbsent(peer.name(), first -> new ArrayList<>())
                                .add(figures.get(0));
                        rates.computeIfAbsent(peer.name(), first -> new ArrayList<>())
                                .add(figures.get(1));
                    }
                }
            }
            for (EventPeer peer : peers) {
                results.add(new Result(
                        peer,
                        nodes,
                        new Spread(millis.getOrDefault(peer.name(), List.of())),
                        new Spread(rates.getOrDefault(peer.name(), List.of()))));
            }
        }
        return results;
    }

    private static void read(String line, List<Double> figures) {
        if (line.startsWith("figure=")) {
            figures.add(Double.valueOf(line.substring("figure=".length())));
        }
    }
}
