package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.PageServer;
import io.fluxgossip.examples.page.Recorder;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.model.Address;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The command {@code gossip demo}, which runs a whole cluster in one process. */
@Command(
        name = "demo",
        description = "Starts several nodes on loopback, measures how long a write takes to all of them, and serves"
                + " a web page.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class DemoCommand implements Callable<Integer> {

    private static final int MAX_NODES = 100;
    private static final List<TextSpec> TOPICS = List.of(
            TextSpec.plain(Demo.FLAGS),
            TextSpec.plain(Demo.TELEMETRY),
            TextSpec.counter(Demo.VISITS),
            TextSpec.plain(ThreeUses.ROOMS),
            TextSpec.plain(ThreeUses.PRICES));
    private static final Address PAGE = new Address("127.0.0.1", 8080);

    @Option(
            names = "--nodes",
            defaultValue = "5",
            description = "Number of nodes, 2 to " + MAX_NODES + " (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--http",
            paramLabel = "host:port",
            converter = Addresses.class,
            description = "Address of the web page (default: 127.0.0.1:8080, or a free port if that one is in use).")
    private Optional<Address> http = Optional.empty();

    @Option(
            names = "--once",
            description = "End after the measurement, with status 1 if a write did not reach all nodes.")
    private boolean once;

    @Mixin
    private RecordingOptions recording = new RecordingOptions();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        if (nodes < 2 || nodes > MAX_NODES) {
            throw new BadArgumentException("--nodes must be 2 to " + MAX_NODES + ", was " + nodes);
        }
        if (once) {
            Failures.warnOfIdle(spec, "--http", "with --once: there is no page");
        }
        run(System.out);
        return 0;
    }

    private void run(PrintStream out) throws IOException {
        try (Fleet fleet = new Fleet(security::guard)) {
            Demo demo = new Demo(fleet, out);
            demo.assemble(nodes);
            Watch watch = watch(fleet);
            Optional<Recorder> recorder = recording.begin(watch);
            if (once) {
                measure(demo);
                recorder.ifPresent(Recorder::close);
                demo.say("demo: ok, %d nodes, all writes seen everywhere", nodes);
                return;
            }
            try (PageServer page = page(fleet, watch)) {
                demo.say("open %s to watch, cut and kill them", page.url());
                Disposable feeding = demo.feed();
                demo.measure();
                converse(fleet, demo, out);
                feeding.dispose();
            }
            recorder.ifPresent(Recorder::close);
        }
    }

    private static void measure(Demo demo) {
        Disposable feeding = demo.feed();
        demo.measure();
        feeding.dispose();
    }

    private PageServer page(Fleet fleet, Watch watch) {
        return http.map(address -> page(fleet, watch, address)).orElseGet(() -> {
            try {
                return page(fleet, watch, PAGE);
            } catch (BadArgumentException taken) {
                return page(fleet, watch, new Address(PAGE.host(), 0));
            }
        });
    }

    /** Returns a watch that observes all running nodes of a fleet. */
    static Watch watch(Fleet fleet) {
        Watch watch =
                new Watch(TOPICS.stream().map(TextSpec::watched).toList(), new FleetNetwork(fleet), fleet.meters());
        watch.show(Demo.FLAGS.name(), ThreeUses.COLOUR);
        watch.show(Demo.TELEMETRY.name(), "node-1.heap"); // Its last write changes faster than it spreads.
        fleet.up().forEach(watch::add);
        return watch;
    }

    /** Serves the page of a fleet, with actions enabled. */
    static PageServer page(Fleet fleet, Watch watch, Address http) {
        return page(fleet, watch, http, Schedulers.parallel());
    }

    /** Serves the page of a fleet, whose guide paces its writes with this timer. */
    static PageServer page(Fleet fleet, Watch watch, Address http, Scheduler timer) {
        PageActions actions = new PageActions(fleet, watch, TOPICS, MAX_NODES, timer);
        try {
            return BadArgumentException.check(() -> PageServer.withControls(http, watch, actions, new PageSimulator()));
        } catch (BadArgumentException cannotListen) {
            actions.close();
            throw cannotListen;
        }
    }

    /** Reads commands for the first node from stdin. */
    private static void converse(Fleet fleet, Demo demo, PrintStream out) throws IOException {
        Console console = new Console(fleet.first(), TOPICS, Demo.INTERVAL, JsonLines.toNowhere());
        console.follow();
        demo.say(
                "commands for node-1, with the topics flags, telemetry, visits, rooms and prices; help lists them, quit ends the"
                        + " demo");
        if (!new Prompt(console, out).converse(System.in)) {
            demo.say("there is no input; the demo runs until it is stopped");
            Mono.never().block();
        }
    }
}
