package io.fluxgossip.benchmarks.clusters;

import io.fluxgossip.benchmarks.clusters.ClusterRuns.Result;
import io.fluxgossip.benchmarks.clusters.Comparison.Respect;
import io.fluxgossip.benchmarks.clusters.peers.Peer;
import io.fluxgossip.benchmarks.jvm.Spread;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Measures the compared libraries several times in turn, each time in a new JVM. So a slow moment of the machine
 * affects all of them.
 */
public final class Turns {

    private static final int TURNS = 5;
    private static final Duration AT_MOST = Duration.ofSeconds(45);

    private final ClusterRuns runs;
    private final Consumer<String> progress;

    public Turns(ClusterRuns runs, Consumer<String> progress) {
        this.runs = runs;
        this.progress = progress;
    }

    /** The figures of both libraries, and how many times as good this project was, from the same turns. */
    public record Compared(Spread ours, Spread theirs, Spread ratios) {}

    public Map<Comparison, Compared> measure(List<Comparison> comparisons) throws IOException {
        Map<Comparison, Compared> ratios = new LinkedHashMap<>();
        for (int nodes : comparisons.stream().map(Comparison::nodes).distinct().toList()) {
            List<Comparison> among = comparisons.stream()
                    .filter(comparison -> comparison.nodes() == nodes)
                    .toList();
            List<Map<Peer, Result>> turns = turns(nodes, among);
            for (Comparison each : among) {
                ratios.put(
                        each,
                        new Compared(
                                figures(each, each.ours(), turns),
                                figures(each, each.theirs(), turns),
                                new Spread(turns.stream()
                                        .map(turn -> ratio(each, turn))
                                        .toList())));
            }
        }
        return ratios;
    }

    private static Spread figures(Comparison comparison, Peer peer, List<Map<Peer, Result>> turns) {
        return new Spread(turns.stream()
                .map(turn -> comparison.figureOf(Objects.requireNonNull(turn.get(peer))))
                .toList());
    }

    private static double ratio(Comparison comparison, Map<Peer, Result> turn) {
        Result ours = Objects.requireNonNull(turn.get(comparison.ours()));
        Result theirs = Objects.requireNonNull(turn.get(comparison.theirs()));
        return comparison.ratio(ours, theirs);
    }

    private static boolean isAboutStart(List<Comparison> among) {
        return among.stream().anyMatch(comparison -> comparison.respect() == Respect.PROCESS);
    }

    private List<Map<Peer, Result>> turns(int nodes, List<Comparison> among) throws IOException {
        Set<Peer> peers = new LinkedHashSet<>();
        among.forEach(comparison -> peers.addAll(List.of(comparison.ours(), comparison.theirs())));
        List<Map<Peer, Result>> turns = new ArrayList<>();
        for (int number = 1; number <= TURNS; number++) {
            progress.accept(
                    "turn " + number + "/" + TURNS + " of " + peers.size() + " clusters with " + nodes + " nodes");
            Map<Peer, Result> turn = new HashMap<>();
            for (Peer peer : peers) {
                turn.put(peer, runs.measure(peer, nodes, Course.Length.TURN, isAboutStart(among), AT_MOST));
            }
            turns.add(turn);
        }
        return turns;
    }
}
