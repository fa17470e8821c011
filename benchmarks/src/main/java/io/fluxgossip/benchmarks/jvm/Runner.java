package io.fluxgossip.benchmarks.jvm;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs a trial for each contender in turn, each time in a new JVM. A trial is a program that prints its {@linkplain
 * Figure figures}. One that fails keeps the figures that it has printed.
 */
public record Runner(int turns, Consumer<String> progress) {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Passes the name of the contender to the trial, and then the further arguments. */
    public Map<String, Turns> measure(Class<?> trial, List<String> contenders, String... arguments) throws IOException {
        return measure(contenders, _ -> new Jvm(trial), arguments);
    }

    /** Works like {@link #measure(Class, List, String...)} for contenders that need JVMs of their own kind. */
    public Map<String, Turns> measure(List<String> contenders, Function<String, Jvm> jvmOf, String... arguments)
            throws IOException {
        return Turns.measure(contenders, turns, (contender, turn) -> {
            Jvm jvm = jvmOf.apply(contender);
            progress.accept(jvm.main().getSimpleName() + ": turn " + turn + " of " + turns + ", " + contender);
            Map<Figure, Double> figures = new LinkedHashMap<>();
            List<String> all =
                    Stream.concat(Stream.of(contender), Stream.of(arguments)).toList();
            if (!jvm.run(all, TIMEOUT, line -> Figure.read(line, figures))) {
                progress.accept("the JVM has failed or exceeded " + TIMEOUT.toMinutes() + " min, after "
                        + figures.size() + " figures");
            }
            return figures;
        });
    }
}
