package io.fluxgossip.benchmarks.clusters;

import io.fluxgossip.benchmarks.clusters.ClusterRuns.Result;
import io.fluxgossip.benchmarks.clusters.peers.Peer;
import io.fluxgossip.benchmarks.clusters.peers.Peers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Compares this project with its default settings with the best other library in one figure. */
public record Comparison(int nodes, Respect respect, Peer ours, Peer theirs) {

    /** A figure that is compared. */
    public enum Respect {
        FIRST("ms until all nodes have one of the first 1,500 updates of a JVM", Figure.FIRST_P50),
        SEEN("ms until all nodes have an update", Figure.SEEN_P50),
        ONE_WRITER("updates/s of one writer", Figure.ONE_RATE),
        ALL_WRITE("updates/s when all write", Figure.ALL_RATE),
        PROCESS("seconds from the start of a process until its node holds 100,000 keys", Figure.PROCESS);

        private final String text;
        private final Figure figure;

        Respect(String text, Figure figure) {
            this.text = text;
            this.figure = figure;
        }

        @Override
        public String toString() {
            return text;
        }

        private double of(Result result) {
            double value = result.get(figure);
            return figure == Figure.ONE_RATE || figure == Figure.ALL_RATE ? value : 1 / value;
        }

        private Optional<Peer> best(List<Result> results, Predicate<Peer> among) {
            return results.stream()
                    .filter(result -> among.test(result.peer()) && of(result) > 0)
                    .max(Comparator.comparingDouble(this::of))
                    .map(Result::peer);
        }
    }

    /** All there are in these results. None is there where no peer has got so far. */
    public static List<Comparison> among(List<Result> results) {
        List<Comparison> found = new ArrayList<>();
        for (int nodes : results.stream().map(Result::nodes).distinct().toList()) {
            List<Result> of =
                    results.stream().filter(result -> result.nodes() == nodes).toList();
            for (Respect respect : Respect.values()) {
                Optional<Peer> ours = respect.best(of, Peers.DEFAULT::equals);
                Optional<Peer> theirs = respect.best(of, peer -> !peer.isOurs());
                if (ours.isPresent() && theirs.isPresent()) {
                    found.add(new Comparison(nodes, respect, ours.get(), theirs.get()));
                }
            }
        }
        return found;
    }

    double figureOf(Result result) {
        return result.get(respect.figure);
    }

    /** How many times as good ours was: as soon, or at as high a rate. Not finite if one of both failed. */
    double ratio(Result ofOurs, Result ofTheirs) {
        return respect.of(ofOurs) / respect.of(ofTheirs);
    }
}
