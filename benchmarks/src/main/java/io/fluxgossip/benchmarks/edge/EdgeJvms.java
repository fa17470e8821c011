package io.fluxgossip.benchmarks.edge;

import io.fluxgossip.benchmarks.edge.EdgeTrial.Contender;
import io.fluxgossip.benchmarks.edge.EdgeTrial.Slices;
import io.fluxgossip.benchmarks.jvm.Jvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures two nodes and their lower bounds in several JVMs, one after the other. The result of JIT compilation differs
 * between JVMs, and stays the same within one.
 */
public final class EdgeJvms {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String HANDSHAKES = "handshakes";

    private final int count;
    private final Jvm jvm;
    private final Consumer<String> progress;
    private final Map<Load, Slices> bursts = new LinkedHashMap<>();
    private final Slices singles = Slices.none();
    private final List<Double> handshakes = new ArrayList<>();

    /** @param jvm starts the program whose command {@code edge-trial} measures in one JVM and calls {@link #print} */
    public EdgeJvms(int count, Jvm jvm, Consumer<String> progress) {
        this.count = count;
        this.jvm = jvm;
        this.progress = progress;
    }

    /** Returns the medians of each JVM as one turn. */
    public EdgeRuns.Result measure() throws IOException {
        return measure(List.of("edge-trial"));
    }

    /** Works like {@link #measure()} for {@link EdgeRuns#measureBursts}. */
    public EdgeRuns.Result measureBursts() throws IOException {
        return measure(List.of("edge-trial", "--bursts"));
    }

    private EdgeRuns.Result measure(List<String> command) throws IOException {
        for (int number = 1; number <= count; number++) {
            progress.accept("edge: JVM " + number + "/" + count);
            if (!jvm.run(command, TIMEOUT, this::read)) {
                throw new IOException("JVM " + number + " of edge failed or exceeded " + TIMEOUT.toSeconds() + " s");
            }
        }
        return new EdgeRuns.Result(bursts, singles, handshakes);
    }

    /** Prints the medians of one JVM for its parent process, one per line. */
    public static void print(EdgeRuns.Result result, Consumer<String> lines) {
        result.bursts().forEach((load, slices) -> print(load, slices, lines));
        print(EdgeRuns.ONE, result.singles(), lines);
        result.handshakes().forEach(perSecond -> lines.accept(HANDSHAKES + " " + perSecond));
    }

    private static void print(Load load, Slices slices, Consumer<String> lines) {
        for (Contender contender : slices.seconds().keySet()) {
            lines.accept(contender + " " + slices.median(contender) + " " + load.updates() + " " + load.keys() + " "
                    + load.valueBytes());
        }
    }

    private void read(String line) {
        String[] words = line.split(" ", -1);
        double figure = Double.parseDouble(words[1]);
        if (words[0].equals(HANDSHAKES)) {
            handshakes.add(figure);
            return;
        }
        Load load = new Load(Integer.parseInt(words[2]), Integer.parseInt(words[3]), Integer.parseInt(words[4]));
        Slices slices = load.equals(EdgeRuns.ONE) ? singles : bursts.computeIfAbsent(load, first -> Slices.none());
        slices.of(Contender.valueOf(words[0])).add(figure);
    }
}
