package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.maelstrom.Conduct;
import io.fluxgossip.examples.maelstrom.MaelstromNode;
import io.fluxgossip.examples.maelstrom.Workload;
import io.fluxgossip.examples.page.Utf8Lines;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import java.io.CharConversionException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.scheduler.Schedulers;

/**
 * The command {@code gossip maelstrom}, which runs a node of a Maelstrom test until its input ends or it is killed.
 *
 * <p>The defaults aim at few messages and a latency of a few hundred milliseconds. A star delivers an update with the
 * fewest possible messages in at most two hops, and the window batches many updates into one message.
 */
@Command(
        name = "maelstrom",
        description = "Runs a node of a Maelstrom test, which sends and receives JSON lines over stdin and stdout.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class MaelstromCommand implements Callable<Integer> {

    private static final String STAR = "flood(star)";

    private static final Duration WINDOW = Duration.ofMillis(40);

    /** Default time between two exchanges in async mode. */
    private static final Duration INTERVAL = Mode.DEFAULT_INTERVAL;

    private static final Duration REPAIR = Duration.ofSeconds(2);

    /**
     * Minimum default repair interval, in windows. A long window is chosen to save messages, so repair slows down too.
     */
    private static final int WINDOWS_PER_REPAIR = 20;

    @Option(
            names = "--workload",
            defaultValue = "broadcast",
            paramLabel = "broadcast|g-set|g-counter|pn-counter",
            description = "Workload of the test (default: ${DEFAULT-VALUE}).")
    private String workload = "";

    @Option(
            names = "--mode",
            defaultValue = "sync",
            paramLabel = "sync|async",
            description = "Push updates at once, or only compare nodes at an interval (default: ${DEFAULT-VALUE}).")
    private String mode = "";

    @Option(
            names = "--window",
            paramLabel = "0ms",
            converter = Durations.class,
            description = "Time for which updates are gathered before they are pushed (default: 40ms).")
    private Optional<Duration> window = Optional.empty();

    @Option(
            names = "--interval",
            paramLabel = "1s",
            converter = Durations.class,
            description = "Time between two exchanges: 200ms, 1s, 1m (default: 1s in async mode; in sync mode 2s, or 20"
                    + " windows if that is longer).")
    private Optional<Duration> interval = Optional.empty();

    @Option(
            names = "--dissemination",
            paramLabel = "auto|direct|flood|tree|rumor",
            description = "Peers to which updates are pushed, such as flood(grid) or tree(random5,500ms) (default:"
                    + " " + STAR + ").")
    private Optional<String> dissemination = Optional.empty();

    @Option(
            names = "--reconciliation",
            defaultValue = "auto",
            paramLabel = "auto|handshake|perPeer|bloom|sketch|fullState",
            description = "How exchanges find differences (default: ${DEFAULT-VALUE}).")
    private String reconciliation = "";

    @Override
    public Integer call() throws IOException {
        Workload selected = BadArgumentException.check(this::workload);
        Conduct conduct = BadArgumentException.check(this::conduct);
        JsonLines out = new JsonLines(System.out);
        MaelstromNode node =
                new MaelstromNode(selected, conduct, Schedulers.parallel(), UnaryOperator.identity(), out::write);
        serve(new Utf8Lines(System.in), node);
        node.close();
        return 0;
    }

    private static void serve(Utf8Lines in, MaelstromNode node) throws IOException {
        while (true) {
            try {
                String line = in.next();
                if (line == null) {
                    return;
                }
                node.take(line);
            } catch (CharConversionException malformed) {
                System.err.println(malformed.getMessage() + ", and is ignored");
            }
        }
    }

    Workload workload() {
        return Workload.parse(workload);
    }

    Conduct conduct() {
        return new Conduct(
                mode(), Dissemination.parse(dissemination.orElse(STAR)), Reconciliation.parse(reconciliation));
    }

    private Mode mode() {
        boolean pushes = ModeName.parse(mode) == ModeName.SYNC;
        if (!pushes && (window.isPresent() || dissemination.isPresent())) {
            throw new IllegalArgumentException(
                    "--window and --dissemination need --mode sync: async mode pushes nothing");
        }
        return pushes ? pushing(window.orElse(WINDOW)) : Mode.async(interval.orElse(INTERVAL));
    }

    private Mode pushing(Duration window) {
        Duration windows = window.multipliedBy(WINDOWS_PER_REPAIR);
        Duration defaultRepair = windows.compareTo(REPAIR) > 0 ? windows : REPAIR;
        return Mode.sync(window).repairEvery(interval.orElse(defaultRepair));
    }
}
