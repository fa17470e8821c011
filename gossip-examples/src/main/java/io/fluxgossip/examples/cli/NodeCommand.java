package io.fluxgossip.examples.cli;

import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.examples.page.ObservedNetwork;
import io.fluxgossip.examples.page.PageServer;
import io.fluxgossip.examples.page.Recorder;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.examples.page.Watched;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.CannotListenException;
import io.fluxgossip.rsocket.RSocketGossip;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ObjectNode;

/**
 * The command {@code gossip node}, which reads commands from stdin and writes JSON lines to stdout. Runs until the
 * command {@code leave}, or until it is killed.
 */
@Command(
        name = "node",
        description = "Runs one node. Reads one command per line from stdin, and prints events and replies as JSON"
                + " lines.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class NodeCommand implements Callable<Integer> {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCommand.class);

    private static final Duration START_LIMIT = Duration.ofSeconds(20);
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(30);

    @Option(names = "--name", required = true, description = "Name of this node, unique in the cluster.")
    private String name = "";

    @Option(
            names = "--bind",
            required = true,
            paramLabel = "host:port",
            converter = Addresses.class,
            description = "Address to listen on; port 0 picks a free port.")
    private Address bind = new Address("127.0.0.1", 0);

    @Option(
            names = "--advertise",
            paramLabel = "host:port",
            converter = Addresses.class,
            description = "Address that other nodes connect to (default: the address to listen on).")
    private Optional<Address> advertise = Optional.empty();

    @Option(
            names = "--cluster",
            defaultValue = "gossip",
            description = "Name of the cluster (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Option(
            names = "--zone",
            description = "Availability zone or site of this node. If all nodes have one, a write crosses into each"
                    + " other zone once (default: none).")
    private Optional<String> zone = Optional.empty();

    @Option(
            names = "--seed",
            paramLabel = "host:port",
            converter = Addresses.class,
            description = "Address of another node of the cluster; can be repeated.")
    private List<Address> seeds = new ArrayList<>();

    @Option(
            names = "--seeds-dns",
            paramLabel = "name:port",
            converter = Addresses.class,
            description = "Host name whose addresses are all nodes of the cluster, such as a headless Service of"
                    + " Kubernetes.")
    private Optional<Address> seedsDns = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "name[=sync|async]",
            converter = TopicOption.Converter.class,
            description = "Topic to open, in sync mode by default; can be repeated.")
    private List<TopicOption> topics = new ArrayList<>();

    @Option(
            names = "--counter",
            paramLabel = "name[=sync|async]",
            converter = TopicOption.Converter.class,
            description = "Topic of counters to open; can be repeated.")
    private List<TopicOption> counters = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "name[=sync|async]",
            converter = TopicOption.Converter.class,
            description = "Topic of sets to open; can be repeated.")
    private List<TopicOption> sets = new ArrayList<>();

    @Option(
            names = "--events",
            paramLabel = "name[=sync|async]",
            converter = TopicOption.Converter.class,
            description = "Topic of events to open; can be repeated.")
    private List<TopicOption> events = new ArrayList<>();

    @Option(
            names = "--interval",
            defaultValue = "1s",
            converter = Durations.class,
            description = "Time between two exchanges: 200ms, 1s, 1m (default: ${DEFAULT-VALUE}).")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--http",
            paramLabel = "host:port",
            converter = Addresses.class,
            description = "Address of a web page that shows this node and its values. The event 'ready' has its URL,"
                    + " which contains a token (default: no page).")
    private Optional<Address> http = Optional.empty();

    @Mixin
    private RecordingOptions recording = new RecordingOptions();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Override
    public Integer call() throws IOException {
        MeterRegistry meters = new SimpleMeterRegistry();
        RSocketGossip plan = BadArgumentException.check(this::plan).meters(meters);
        List<TextSpec> specs = BadArgumentException.check(this::specs);
        List<EventSpec<String>> eventSpecs =
                events.stream().map(topic -> topic.events(interval)).toList();
        GossipNode node = start(plan);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(node), "leave"));
        node.health()
                .flatMapIterable(Health::reasons)
                .concatMap(reason -> Mono.justOrEmpty(security.hintFor(reason)))
                .next()
                .subscribe(hint -> System.err.println("gossip node: " + Output.printable(hint)));
        Stream<Watched> watched = Stream.concat(
                specs.stream().map(TextSpec::watched),
                eventSpecs.stream().map(spec -> new Watched(spec.name(), opened -> opened.topic(spec))));
        Watch watch = new Watch(watched.toList(), ObservedNetwork.unknown(), meters);
        watch.add(node);
        Optional<Recorder> recorder = recording.begin(watch);
        recorder.ifPresent(open -> Runtime.getRuntime().addShutdownHook(new Thread(open::close, "recording")));
        Optional<PageServer> page = http.map(address -> page(address, watch));
        converse(node, specs, eventSpecs, page);
        page.ifPresent(PageServer::close);
        recorder.ifPresent(Recorder::close);
        return 0;
    }

    private static PageServer page(Address address, Watch watch) {
        return BadArgumentException.check(() -> PageServer.readOnly(address, watch));
    }

    private RSocketGossip plan() {
        RSocketGossip plan = security.guard(RSocketGossip.cluster(cluster))
                .name(name)
                .bind(bind.host(), bind.port())
                .seeds(seeds());
        RSocketGossip placed = zone.map(plan::zone).orElse(plan);
        return advertise
                .map(address -> placed.advertise(address.host(), address.port()))
                .orElse(placed);
    }

    private Seeds seeds() {
        if (seedsDns.isPresent() && !seeds.isEmpty()) {
            throw new IllegalArgumentException("--seed and --seeds-dns exclude each other");
        }
        return seedsDns.map(name -> Seeds.dns(name.host(), name.port()))
                .orElseGet(() -> Seeds.fixed(seeds.toArray(Address[]::new)));
    }

    private List<TextSpec> specs() {
        ModeName.SYNC.every(interval); // validates the interval even if there is no topic
        List<TextSpec> specs = new ArrayList<>();
        topics.forEach(topic -> specs.add(topic.plain(interval)));
        counters.forEach(topic -> specs.add(topic.counter(interval)));
        sets.forEach(topic -> specs.add(topic.set(interval)));
        Set<String> names = new HashSet<>();
        Stream.concat(specs.stream().map(TextSpec::name), events.stream().map(TopicOption::name))
                .filter(topic -> !names.add(topic))
                .findFirst()
                .ifPresent(topic -> {
                    throw new IllegalArgumentException("topic '" + topic + "' is given twice");
                });
        return specs;
    }

    private GossipNode start(RSocketGossip plan) {
        try {
            return BadArgumentException.check(() -> plan.startNow(START_LIMIT));
        } catch (CannotListenException failure) {
            throw new CommandFailedException(failure.getMessage(), failure);
        }
    }

    private void converse(
            GossipNode node, List<TextSpec> specs, List<EventSpec<String>> eventSpecs, Optional<PageServer> page)
            throws IOException {
        JsonLines out = new JsonLines(System.out);
        Console console = new Console(node, specs, interval, out);
        eventSpecs.forEach(spec -> console.add(new ReportedEvents(node.topic(spec), out)));
        ObjectNode ready = JsonLines.event("ready")
                .put("name", node.id().name())
                .put("address", node.address().toString());
        page.ifPresent(server -> ready.put("page", server.url()));
        out.write(ready);
        console.follow();
        console.converse(System.in, out);
    }

    /** Leaves the cluster when the JVM shuts down. Does nothing if the node has already left. */
    private static void leave(GossipNode node) {
        try {
            node.leave().onErrorComplete().block(LEAVE_LIMIT); // The node logs what is lost.
        } catch (IllegalStateException late) {
            LOG.warn("node {} could not leave within {}", node.id(), LEAVE_LIMIT);
        }
    }
}
