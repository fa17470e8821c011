package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.storm.SampleSize;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the output of {@code gossip simulate} with published and computed results. */
@Tag("virtual-time")
class SimulateTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int execute(String line) {
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(("simulate " + line).strip().split(" +"));
    }

    private JsonNode json(String line) {
        assertThat(execute(line + " --json")).as(err.toString()).isZero();
        assertThat(out.toString()).hasLineCount(1);
        return new JsonMapper().readTree(out.toString());
    }

    private static double at(JsonNode curve, double millis) {
        for (JsonNode point : curve) {
            if (point.path("t").doubleValue() == millis) {
                return 100 * point.path("coverage").doubleValue();
            }
        }
        throw new AssertionError("no point at " + millis + " ms: " + curve);
    }

    /** The expected values are the output of HashiCorp's simulator. */
    @ParameterizedTest
    @CsvSource({
        "'',            10,   0,      3.125",
        "'',            10,   600,   74.384",
        "'',            10, 1_200,   99.619",
        "'',            10, 1_800,   99.996",
        "--nodes 1000,  12, 1_000,   64.365",
        "--nodes 1000,  12, 2_200,   99.993",
        "--loss 0.99,  100, 19_800,  12.466"
    })
    void modelMatchesHashiCorpSimulator(String options, int points, String millis, double percent) {
        String[] given = options.isEmpty() ? new String[0] : options.split(" ");
        SimulateCommand command = new SimulateCommand();
        new CommandLine(command).parseArgs(given);
        JsonNode model = ConvergenceJson.points(command.model().curve());
        assertThat(model).hasSize(points);
        assertThat(at(model, Double.parseDouble(millis.replace("_", "")))).isCloseTo(percent, within(0.0006));
        assertThat(model.get(points - 1).path("t").doubleValue()).isEqualTo(200.0 * (points - 1));
    }

    /** The tolerance is 3.5 standard errors of a hundred runs, at the spread of these distributions. */
    @ParameterizedTest
    @CsvSource({
        "--nodes 25 --mode async --timers aligned --interval 1s,                        4.77, 0.21",
        "--nodes 100 --mode async --timers exponential --interval 1s,                   5.13, 0.33",
        "--nodes 30 --timers aligned --interval 1s --stop never --repair off,           4.23, 0.17",
        "--nodes 100 --fanout 1 --stop never --repair off,                              9.76, 0.50"
    })
    @Tag("long")
    void roundsUntilLastNodeMatchPublishedResults(String options, double rounds, double tolerance) {
        JsonNode found = json(options + " --runs 100");
        assertThat(found.path("complete").doubleValue()).isEqualTo(1);
        assertThat(found.path("rounds").path("mean").doubleValue()).isCloseTo(rounds, within(tolerance));
    }

    /** Each of the 99 pushes is lost with probability 0.1; the tolerance is 3.5 standard errors. */
    @Test
    @Tag("long")
    void withoutRepairALostPushStaysLost() {
        JsonNode found = json("--nodes 100 --runs 20 --dissemination direct --repair off --loss 0.1");
        assertThat(found.path("residue").doubleValue()).isCloseTo(0.099, within(0.024));
    }

    /** The mean is 2 H(99) * 99 / 100 / 0.75 intervals; the tolerance is 3.5 standard errors. */
    @Test
    @Tag("long")
    void aRumorWithExponentialTimersOutlastsLongPauses() {
        JsonNode found =
                json("--nodes 100 --runs 100 --fanout 1 --stop never --timers exponential --loss 0.25 --repair off");
        assertThat(found.path("complete").doubleValue()).isEqualTo(1);
        assertThat(found.path("rounds").path("mean").doubleValue()).isCloseTo(13.67, within(0.86));
    }

    /**
     * The expected values are means of 3,000 runs of each model. The tolerance is 3.5 standard errors of the runs made
     * here.
     */
    @ParameterizedTest
    @CsvSource({
        "--nodes 100 --runs 100 --loss 0.1 --loss-of exchanges,   12.41, 0.65",
        "--nodes 100 --runs 100 --failed-exchanges 0.19,          12.41, 0.65",
        "--nodes 64 --runs 100 --fanout 3,                         4.59, 0.20"
    })
    @Tag("long")
    void pullRoundsMatchReferenceModel(String options, double rounds, double tolerance) {
        JsonNode found = json(options + " --mode async --exchange pull --timers aligned --interval 1s");
        assertThat(found.path("rounds").path("mean").doubleValue()).isCloseTo(rounds, within(tolerance));
    }

    @Test
    @Tag("long")
    void aShortIntervalDoesNotChangeTheRounds() {
        JsonNode found = json("--nodes 64 --mode async --exchange pull --partners 3 --timers aligned");
        assertThat(found.path("rounds").path("mean").doubleValue()).isCloseTo(4.59, within(0.2));
    }

    /**
     * One call for each node and round, as in the model of Karp et al.: a node with many callers refuses the others.
     */
    @Test
    @Tag("long")
    void alignedPullsCauseNoDuplicatesAndOneAnswerPerRoundSlowsThem() {
        String options = "--nodes 100 --mode async --exchange pull --timers aligned --interval 1s --runs "
                + SampleSize.of(50, 200);
        JsonNode unlimited = json(options);
        // With two exchanges in the same round, a node could receive a new update twice.
        assertThat(unlimited.path("duplicates").doubleValue()).isZero();
        double all = unlimited.path("rounds").path("mean").doubleValue();
        out.getBuffer().setLength(0);
        JsonNode one = json(options + " --answers 1");
        assertThat(one.path("complete").doubleValue()).isEqualTo(1);
        assertThat(one.path("rounds").path("mean").doubleValue()).isGreaterThan(1.3 * all);
    }

    @Test
    @Tag("slow")
    void rumorPayloadsMatchStopRule() {
        JsonNode found = json("--nodes 30 --stop sends:8 --repair off --runs " + SampleSize.of(10, 50));
        assertThat(found.path("payloads").doubleValue()).isBetween(200.0, 240.0);
    }

    @Test
    @Tag("long")
    void floodHopsMatchPathLengthOfGraph() {
        JsonNode found =
                json("--nodes 10000 --runs 1 --dissemination flood --topology random5 --latency 50ms --repair off");
        assertThat(found.path("meanHops").doubleValue()).isCloseTo(6.37, within(0.1));
        assertThat(found.path("hops").path("mean").doubleValue()).isGreaterThan(7);
    }

    /**
     * Later exchanges are not attributed to the update, since rounds take place whether or not there is anything to
     * send.
     */
    @ParameterizedTest
    @ValueSource(strings = {"handshake", "perPeer", "bloom", "sketch", "fullState", "auto"})
    @Tag("long")
    void runRecordsExchangesOnlyUntilUpdateHasSpread(String reconciliation) {
        JsonNode found = json("--nodes 30 --mode async --runs 20 --reconciliation " + reconciliation);
        assertThat(found.path("complete").doubleValue()).isEqualTo(1);
        assertThat(found.path("messages").path("exchange").doubleValue() / 30).isBetween(2.0, 6.0);
    }

    /** Table 1 of Demers et al.: traffic is updates sent for each node. */
    @ParameterizedTest
    @CsvSource({"1, 0.18, 0.020, 1.7", "2, 0.037, 0.009, 3.3"})
    @Tag("long")
    void rumorResidueAndTrafficMatchDemersTable(int k, double residue, double tolerance, double traffic) {
        JsonNode found = json("--nodes 1000 --fanout 1 --stop useless:" + k
                + " --timers aligned --interval 1s --repair off --runs 8");
        assertThat(found.path("residue").doubleValue()).isCloseTo(residue, within(tolerance));
        assertThat(found.path("payloads").doubleValue() / 1_000).isCloseTo(traffic, within(0.1));
    }

    /** Checks the exact pushes and worst latency of one update among 25 nodes. */
    @ParameterizedTest
    @CsvSource({
        "--dissemination flood --topology grid,   56,  800",
        "--dissemination flood --topology line,   24, 2400",
        "--dissemination flood --topology tree4,  24,  500",
        "--dissemination flood --topology full,  576,  100",
        "--dissemination flood --topology star,   24,  200",
        "--dissemination direct,                  24,  100"
    })
    @Tag("slow")
    void pushesAndLatencyMatchEachTopology(String options, int pushes, int worstMillis) {
        JsonNode found = json(options + " --nodes 25 --latency 100ms --repair off --source each --runs 25");
        assertThat(found.path("messages").path("push").doubleValue()).isEqualTo(pushes);
        assertThat(found.path("time").path("max").doubleValue()).isEqualTo(worstMillis);
        assertThat(found.path("time").path("max").doubleValue() / 100)
                .isEqualTo(found.path("hops").path("max").doubleValue());
    }

    /**
     * Compares messages of every kind with the worst latency, for 25 nodes, 100 ms per connection and 50 updates a
     * second from any node.
     */
    @ParameterizedTest
    @CsvSource({
        "--dissemination direct,                                    26, 150",
        "--dissemination flood --topology star --window 120ms,       5, 450",
        "--dissemination flood --topology star --window 240ms,       3, 700"
    })
    @Tag("slow")
    void aWindowTradesMessagesForLatency(String options, double messages, double worstMillis) {
        JsonNode found = json(options + " --nodes 25 --runs 1 --latency 100ms --repair 10s --announce-after 1500ms"
                + " --keys 1000 --updates 1000 --every 20ms");
        assertThat(found.path("complete").doubleValue()).isEqualTo(1);
        assertThat(found.path("messagesPerUpdate").doubleValue()).isLessThanOrEqualTo(messages);
        assertThat(found.path("reception").path("max").doubleValue()).isBetween(99.0, worstMillis);
    }

    /** Gap detection and announcements repair losses long before the next periodic exchange. */
    @Test
    @Tag("long")
    void tenPercentLossIsRepairedWithinTwoSeconds() {
        JsonNode found = json("--dissemination flood --topology full --nodes 25 --latency 100ms --loss 0.1"
                + " --repair 10s --keys 1000 --updates 1000 --every 20ms --runs " + SampleSize.of(1, 2));
        assertThat(found.path("complete").doubleValue()).isEqualTo(1);
        assertThat(found.path("reception").path("p99").doubleValue()).isLessThanOrEqualTo(800);
        assertThat(found.path("reception").path("max").doubleValue()).isLessThanOrEqualTo(2_000);
    }

    /** Five neighbours each: of 2,500 edges 999 are the tree, each of the others is announced in both directions. */
    @Test
    @Tag("long")
    void aTreeThatHasSettledSendsNothingTwice() {
        JsonNode found = json("--dissemination tree --nodes 1000 --runs 1 --latency 50ms --repair off --warm-up 10");
        assertThat(found.path("payloads").doubleValue()).isEqualTo(999);
        assertThat(found.path("messages").path("announce").doubleValue()).isCloseTo(2 * (2_500 - 999), within(50.0));
        assertThat(found.path("rmr").doubleValue()).isZero();
    }

    @Test
    @Tag("long")
    void theSameSeedPrintsTheSameBytesWithAnyNumberOfWorkers() {
        List<String> printed = new ArrayList<>();
        for (String more : List.of("--workers 1", "--workers 2", "--workers 3", "--seed 2")) {
            out.getBuffer().setLength(0);
            execute("--nodes 25 --runs 12 --loss 0.1 --failed 0.1 --latency 10ms..100ms --json " + more);
            printed.add(out.toString());
        }
        assertThat(printed.subList(0, 3)).containsOnly(printed.get(0));
        assertThat(printed.get(3)).isNotEqualTo(printed.get(0));
    }

    @Test
    @Tag("long")
    void anotherJvmPrintsTheSameBytes() throws IOException {
        String line = "--nodes 25 --runs 3 --loss 0.2 --latency 10ms..100ms --json";
        execute(line);
        ProcessBuilder jvm = ChildJvm.of(Main.class, List.of(), "simulate");
        jvm.command().addAll(List.of(line.split(" ")));
        Process other = jvm.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(out.toString())
                .startsWith("{\"parameters\":");
    }

    /** Loss affects messages, and failure affects nodes. A run does not wait for failed nodes. */
    @Test
    @Tag("long")
    void runsCompleteDespiteLossAndCoverageExcludesFailedNodes() {
        JsonNode lossy = json("--nodes 50 --runs 8 --loss 0.5 --mode async");
        assertThat(lossy.path("complete").doubleValue()).isEqualTo(1);
        out.getBuffer().setLength(0);
        JsonNode failed = json("--nodes 50 --runs 8 --failed 0.5 --mode async");
        assertThat(failed.path("complete").doubleValue()).isEqualTo(1);
        JsonNode curve = failed.path("curve");
        assertThat(curve.get(0).path("coverage").doubleValue()).isCloseTo(1 / 25.0, within(1e-6));
        assertThat(curve.get(curve.size() - 1).path("coverage").doubleValue()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.5", "0.9", "0.999"})
    void nodeThatARunMissesIsReportedAsNotReached(String loss) {
        String options = "--nodes 20 --runs 2 --dissemination direct --repair off ";

        assertThat(execute(options + "--loss " + loss)).isZero();
        assertThat(out.toString()).containsPattern("last node, ms( +not reached){5}");

        out.getBuffer().setLength(0);
        JsonNode found = json(options + "--loss " + loss);
        assertThat(found.path("complete").doubleValue()).isZero();
        assertThat(found.path("time")).hasSize(5).allMatch(JsonNode::isNull);
        assertThat(found.path("rounds")).hasSize(5).allMatch(JsonNode::isNull);

        out.getBuffer().setLength(0);
        assertThat(execute(options + "--sweep loss=" + loss)).isZero();
        assertThat(out.toString()).contains(loss + ",0.000000,,,,,,,");
    }

    @Test
    void runsWithoutAnyReceptionHaveNoDeliveryTimes() {
        JsonNode found = json("--nodes 3 --runs 2 --dissemination direct --repair off --loss 0.9999");
        for (String figure : List.of("meanReception", "reception", "hops")) {
            assertThat(found.path(figure)).as(figure).hasSize(5).allMatch(JsonNode::isNull);
        }
    }

    @Test
    void medianIsATimeIfMostRunsReachAllNodes() {
        JsonNode found = json("--nodes 3 --runs 50 --dissemination direct --repair off --latency 7ms --loss 0.05");
        assertThat(found.path("complete").doubleValue()).isStrictlyBetween(0.5, 1.0);
        assertThat(found.path("time").path("p50").doubleValue()).isEqualTo(7);
        assertThat(found.path("time").path("mean").isNull()).isTrue();
    }

    @Test
    void runWithAllNodesInformedTakesNoTime() {
        JsonNode found = json("--nodes 10 --informed 10 --runs 3");
        assertThat(found.path("time").path("max").doubleValue()).isZero();
        assertThat(found.path("curve").get(0).path("coverage").doubleValue()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void manyUpdatesOverAFewKeysEndWithTheNewestOfEach() {
        JsonNode found = json("--nodes 20 --keys 5 --updates 50 --runs 5");
        assertThat(found.path("complete").doubleValue()).isEqualTo(1);
        assertThat(found.path("residue").doubleValue()).isZero();
    }

    @Test
    void aSweepWritesALineForEachCombination() {
        assertThat(execute("--sweep nodes=10,20 --sweep fanout=1,3 --runs 3 --seed 5"))
                .isZero();
        assertThat(out.toString().lines()).hasSize(5).first().asString().startsWith("nodes,fanout,complete,time_mean,");
        assertThat(out.toString().lines().skip(1).map(line -> line.substring(0, 5)))
                .containsExactly("10,1,", "10,3,", "20,1,", "20,3,");
    }

    @Test
    void theReportShowsBothCurvesAndTheFigures() {
        assertThat(execute("--runs 5")).isZero();
        assertThat(out.toString())
                .startsWith("30 nodes, 5 runs, sync: rumor(3,200ms,useless:2)")
                .contains("* measured   . model   # both", "last node, ms", "messages, a run");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--repair off --answers 1               | --answers has no effect here: it needs exchanges",
                "--repair off --failed-exchanges 0.1    | --failed-exchanges has no effect here: it needs exchanges",
                "--mode async --loss-of exchanges       | --loss-of has no effect here: it needs --loss",
                "--partners 2                           | --partners has no effect here: it needs --mode async",
                "--keys 5                               | --keys has no effect here: it needs more than one of",
                "--dissemination flood --repair off --timers aligned | --timers has no effect here: it needs a rumor"
            })
    void anOptionWithoutEffectIsRefused(String line, String message) {
        assertThat(execute("--nodes 5 --runs 1 " + line)).isEqualTo(2);
        assertThat(err.toString()).startsWith("gossip simulate: " + message).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "--loss 1           | loss must be 0 or more and less than 1, was 1.0",
                "--failed -0.1      | failed must be 0 or more and less than 1, was -0.1",
                "--nodes 0          | nodes must be 1 or more, was 0",
                "--runs 0           | runs must be 1 or more, was 0",
                "--workers 0        | workers must be 1 or more, was 0",
                "--interval 0ms     | interval must be at least 1 ms, was PT0S",
                "--informed 31      | informed must be at most the 30 nodes that answer, was 31",
                "--timers often     | 'often' is not a valid kind of timers; it must be one of phased, aligned, exponential",
                "--mode both        | 'both' is not a mode; it must be sync or async",
                "--exchange never   | 'never' is not a way to exchange; it must be one of push, pull, push-pull",
                "--reconciliation x | 'x' is not a way to reconcile; it must be one of handshake, perPeer, bloom",
                "--repair maybe     | 'maybe' is not on, off or a duration such as 10s, which --repair must be",
                "--mode async --repair x | 'x' is not on, off or a duration such as 10s, which --repair must be",
                "--updates 2 --every 1s | updates that come one after the other must have a key each, so keys must be 2",
                "--warm-up 1 --informed 2 | informed must be 1 after a warmUp, was 2",
                "--warm-up -1       | warmUp must be 0 or more, was -1",
                "--warm-up 1 --stop never | warmUp needs a strategy that stops sending; this one never does. warmUp was 1",
                "--fanout 0         | fanout must be 1 or more, was 0",
                "--mode async --fanout 0 | fanout must be 1 or more, was 0",
                "--partners 0       | partners must be 1 or more, was 0",
                "--answers 0        | answers must be 1 or more, was 0",
                "--failed-exchanges 1 | failedExchanges must be 0 or more and less than 1, was 1.0",
                "--loss-of words    | 'words' is not valid for --loss-of; it must be messages or exchanges",
                "--sweep x=1        | --sweep: Unknown options: '--x', '1'",
                "--sweep loss=0,2   | loss must be 0 or more and less than 1, was 2.0",
                "--latency 9ms..1ms | latency must be 0 or more, was PT0.009S to PT0.001S",
                "--colour red       | Unknown options: '--colour', 'red'"
            })
    void badOptionsAreOneLineAndStatus2(String line, String message) {
        assertThat(execute(line)).isEqualTo(2);
        assertThat(err.toString()).startsWith("gossip simulate: " + message).hasLineCount(1);
        assertThat(out.toString()).isEmpty();
    }
}
