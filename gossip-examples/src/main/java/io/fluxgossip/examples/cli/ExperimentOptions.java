package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Dissemination.Stop;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import io.fluxgossip.simulator.ExchangeRules;
import io.fluxgossip.simulator.Experiment;
import io.fluxgossip.simulator.LogisticModel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The options of an experiment. */
final class ExperimentOptions {

    private static final String TOPIC = "topic";

    private static final int DEFAULT_FANOUT = 3;

    private static final String EXCHANGES = "exchanges, which --repair off disables";

    /** Largest cluster that can be simulated. It needs several gigabytes of heap. */
    private static final int MAX_NODES = 100_000;

    @Option(
            names = "--nodes",
            defaultValue = "30",
            paramLabel = "N",
            description = "Number of nodes, 1 to " + MAX_NODES + " (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--runs",
            defaultValue = "100",
            paramLabel = "R",
            description = "Number of runs, each with its own seed (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Option(
            names = "--seed",
            defaultValue = "1",
            paramLabel = "S",
            description = "Random seed; the same options and seed give the same output (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--mode",
            defaultValue = "sync",
            paramLabel = "sync|async",
            description = "Push updates at once, or only compare nodes at an interval (default: ${DEFAULT-VALUE}).")
    private String mode = "";

    @Option(
            names = "--dissemination",
            defaultValue = "rumor",
            paramLabel = "flood|rumor|direct|tree|auto",
            description = "Peers to which sync mode pushes updates (default: ${DEFAULT-VALUE}).")
    private String dissemination = "";

    @Option(
            names = "--topology",
            paramLabel = "full|ring|line|grid|tree4|star|random5",
            description = "Graph for a flood or a tree (default: full for a flood, random5 for a tree).")
    private Optional<String> topology = Optional.empty();

    @Option(
            names = "--fanout",
            paramLabel = "F",
            description = "Peers to which a node pushes a rumor in each interval (default: " + DEFAULT_FANOUT
                    + "), or with which it starts an exchange in async mode (default: 1). Also used by the formula.")
    private Optional<Integer> fanout = Optional.empty();

    @Option(
            names = "--stop",
            defaultValue = "useless:2",
            paramLabel = "never|sends:n|useless:k|coin:k",
            description = "Rule by which a node stops pushing a rumor (default: ${DEFAULT-VALUE}).")
    private String stop = "";

    @Option(
            names = "--window",
            defaultValue = "0ms",
            converter = Durations.class,
            paramLabel = "100ms",
            description = "Time for which a node gathers updates before it pushes them (default: ${DEFAULT-VALUE}).")
    private Duration window = Duration.ZERO;

    @Option(
            names = "--repair",
            defaultValue = "on",
            paramLabel = "on|off|10s",
            description = "Interval at which sync mode repairs lost pushes; 'on' is every second, 'off' never"
                    + " (default: ${DEFAULT-VALUE}).")
    private String repair = "";

    @Option(
            names = "--announce-after",
            defaultValue = "1s",
            converter = Durations.class,
            paramLabel = "1s",
            description = "In sync mode with repair: time after the last update until it is announced to peers"
                    + " (default: ${DEFAULT-VALUE}).")
    private Duration announceAfter = Duration.ZERO;

    @Option(
            names = "--reconciliation",
            defaultValue = "auto",
            paramLabel = "handshake|perPeer|bloom|sketch|fullState|auto",
            description = "How exchanges find differences (default: ${DEFAULT-VALUE}).")
    private String reconciliation = "";

    @Option(
            names = "--exchange",
            defaultValue = "push-pull",
            paramLabel = "push|pull|push-pull",
            description =
                    "Direction in which exchanges of async mode transfer differences (default: ${DEFAULT-VALUE}).")
    private String exchange = "";

    @Option(
            names = "--interval",
            defaultValue = "200ms",
            converter = Durations.class,
            paramLabel = "1s",
            description =
                    "Time between two exchanges in async mode, or two pushes of a rumor (default: ${DEFAULT-VALUE}).")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--timers",
            defaultValue = "phased",
            paramLabel = "aligned|phased|exponential",
            description =
                    "When intervals begin: on all nodes together, at a random phase per node, or at random (default:"
                            + " ${DEFAULT-VALUE}).")
    private String timers = "";

    @Option(
            names = "--latency",
            defaultValue = "0ms",
            converter = Latencies.class,
            paramLabel = "0ms|10ms..100ms",
            description = "Time that a message takes in one direction (default: ${DEFAULT-VALUE}).")
    private Latencies.Range latency = new Latencies.Range(Duration.ZERO, Duration.ZERO);

    @Option(
            names = "--loss",
            defaultValue = "0",
            paramLabel = "0.1",
            description = "Probability that a message is lost, less than 1 (default: ${DEFAULT-VALUE}).")
    private double loss;

    @Mixin
    private ExchangeOptions exchanges = new ExchangeOptions();

    @Option(
            names = "--failed",
            defaultValue = "0",
            paramLabel = "0.1",
            description = "Share of nodes that never answer, less than 1 (default: ${DEFAULT-VALUE}).")
    private double failed;

    @Option(
            names = "--informed",
            defaultValue = "1",
            paramLabel = "I",
            description = "Number of nodes that have the updates at the start (default: ${DEFAULT-VALUE}).")
    private int informed;

    @Option(
            names = "--source",
            defaultValue = "random",
            paramLabel = "random|each",
            description = "Node that writes first: a random one, or each node in turn (default: ${DEFAULT-VALUE}).")
    private String source = "";

    @Option(
            names = "--keys",
            defaultValue = "1",
            paramLabel = "K",
            description = "Number of keys that are updated in turn (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--updates",
            defaultValue = "1",
            paramLabel = "U",
            description = "Number of updates (default: ${DEFAULT-VALUE}).")
    private int updates;

    @Option(
            names = "--every",
            defaultValue = "0ms",
            converter = Durations.class,
            paramLabel = "20ms",
            description = "Time between two updates (default: all at the start).")
    private Duration every = Duration.ZERO;

    @Option(
            names = "--warm-up",
            defaultValue = "0",
            paramLabel = "W",
            description = "Number of updates before the measurement starts, so that a push tree can form"
                    + " (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    int nodes() {
        return nodes;
    }

    /** Estimates the number of peers that a node contacts at once, on which the heap of a run depends. */
    int peers() {
        if (ModeName.parse(mode) == ModeName.ASYNC) {
            return Math.max(DEFAULT_FANOUT, exchangeRules().partners());
        }
        return dissemination.equals("flood") ? nodes - 1 : Math.max(DEFAULT_FANOUT, fanout.orElse(DEFAULT_FANOUT));
    }

    int runs() {
        return runs;
    }

    long seed() {
        return seed;
    }

    /** @throws IllegalArgumentException if the options are invalid */
    Experiment experiment() {
        if (runs < 1) {
            throw new IllegalArgumentException("runs must be 1 or more, was " + runs);
        }
        if (nodes > MAX_NODES) {
            throw new IllegalArgumentException("nodes must be 1 to " + MAX_NODES + ", was " + nodes);
        }
        boolean pushes = ModeName.parse(mode) == ModeName.SYNC;
        Mode sync = Mode.sync(window).repairEvery(repairEvery());
        TopicConfig topic = TopicConfig.of(TOPIC)
                .withMode(pushes ? sync : Mode.async(interval))
                .withDissemination(dissemination())
                .withReconciliation(Reconciliation.parse(reconciliation))
                .withExchanges(Exchanges.parse(exchange));
        Experiment.World world = new Experiment.World(
                nodes, oneOf("kind of timers", timers, Timing.values()), latency.from(), latency.to(), loss, failed);
        Experiment.Source from = oneOf("source", source, Experiment.Source.values());
        Experiment.Load load = new Experiment.Load(informed, from, keys, updates, every, warmUp);
        return new Experiment(topic, isRepaired(), announceAfter, interval, world, load);
    }

    /** @throws IllegalArgumentException if the options are invalid */
    ExchangeRules exchangeRules() {
        boolean pushes = ModeName.parse(mode) == ModeName.SYNC;
        return exchanges.rules(pushes ? Optional.empty() : fanout, interval);
    }

    /** An option, whether it has an effect given the other options, and what it requires to have one. */
    private record Use(String option, boolean hasEffect, String needs) {}

    /**
     * Refuses options that have no effect.
     *
     * @param isGiven whether an option was given, by its name
     */
    void checkUse(Predicate<String> isGiven) {
        boolean pushes = ModeName.parse(mode) == ModeName.SYNC;
        boolean hasGraph = pushes && Set.of("flood", "tree").contains(dissemination);
        List<Use> uses = List.of(
                new Use("--dissemination", pushes, "--mode sync"),
                new Use("--window", pushes, "--mode sync"),
                new Use("--repair", pushes, "--mode sync"),
                new Use("--topology", hasGraph, "a flood or a tree"),
                new Use("--stop", isRumor(), "a rumor"),
                new Use("--fanout", isRumor() || !pushes, "a rumor, or --mode async"),
                new Use("--announce-after", pushes && isRepaired(), "--mode sync that repairs"),
                new Use("--reconciliation", hasExchanges(), EXCHANGES),
                new Use("--exchange", hasExchanges(), EXCHANGES),
                new Use("--every", updates > 1, "more than one of --updates"),
                new Use("--timers", isRumor() || hasExchanges(), "a rumor, or exchanges"),
                new Use("--keys", updates > 1, "more than one of --updates"),
                new Use("--partners", !pushes, "--mode async"),
                new Use("--loss-of", hasExchanges() && loss > 0, "--loss, and exchanges"),
                new Use("--failed-exchanges", hasExchanges(), EXCHANGES),
                new Use("--answers", hasExchanges(), EXCHANGES));
        for (Use use : uses) {
            if (!use.hasEffect() && isGiven.test(use.option())) {
                throw new IllegalArgumentException(use.option() + " has no effect here: it needs " + use.needs());
            }
        }
    }

    private boolean isRumor() {
        return ModeName.parse(mode) == ModeName.SYNC && dissemination.equals("rumor");
    }

    private boolean hasExchanges() {
        return ModeName.parse(mode) == ModeName.ASYNC || isRepaired();
    }

    /** @throws IllegalArgumentException if the options are invalid */
    LogisticModel model() {
        return new LogisticModel(nodes, fanout.orElse(DEFAULT_FANOUT), loss, failed, interval);
    }

    private Dissemination dissemination() {
        return switch (dissemination) {
            case "flood" -> Dissemination.flood(Topology.parse(topology.orElse("full")));
            case "tree" -> Dissemination.tree(Topology.parse(topology.orElse("random5")));
            case "rumor" -> Dissemination.rumor(fanout.orElse(DEFAULT_FANOUT), interval, Stop.parse(stop));
            default -> Dissemination.parse(dissemination);
        };
    }

    private boolean isRepaired() {
        return !repair.equals("off");
    }

    private Duration repairEvery() {
        if (repair.equals("on") || repair.equals("off")) {
            return Mode.DEFAULT_INTERVAL;
        }
        try {
            return new Durations().convert(repair);
        } catch (TypeConversionException wrong) {
            throw new IllegalArgumentException(
                    "'" + repair + "' is not on, off or a duration such as 10s, which --repair must be", wrong);
        }
    }

    private static <E extends Enum<E>> E oneOf(String what, String text, E[] values) {
        return Arrays.stream(values)
                .filter(value -> word(value).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not a valid " + what
                        + "; it must be one of "
                        + Arrays.stream(values).map(ExperimentOptions::word).collect(Collectors.joining(", "))));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the values of the options, defaults included. */
    ObjectNode json() {
        ObjectNode parameters = JsonNodeFactory.instance
                .objectNode()
                .put("nodes", nodes)
                .put("runs", runs)
                .put("seed", seed)
                .put("mode", mode)
                .put("dissemination", dissemination().toString())
                .put("window", window.toMillis() + "ms")
                .put("repair", repair)
                .put("announceAfter", announceAfter.toMillis() + "ms")
                .put("reconciliation", reconciliation)
                .put("exchange", exchange)
                .put("interval", interval.toMillis() + "ms")
                .put("timers", timers)
                .put("latency", latency.toString())
                .put("loss", loss)
                .put("failed", failed)
                .put("informed", informed)
                .put("source", source)
                .put("keys", keys)
                .put("updates", updates)
                .put("every", every.toMillis() + "ms")
                .put("warmUp", warmUp)
                .put("fanout", fanout.orElse(DEFAULT_FANOUT));
        exchanges.addTo(parameters, exchangeRules().partners());
        return parameters;
    }

    @Override
    public String toString() {
        String way = mode.equals("sync") ? dissemination().toString() : exchange + ", " + reconciliation;
        return nodes + " nodes, " + runs + " runs, " + mode + ": " + way + ", every " + interval.toMillis() + "ms, "
                + timers + ", latency " + latency + ", loss " + loss + ", failed " + failed;
    }
}
