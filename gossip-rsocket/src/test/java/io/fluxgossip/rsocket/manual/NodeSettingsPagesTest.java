package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventsModule;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Rights;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.testing.FaultyNetwork;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;
import tools.jackson.databind.json.JsonMapper;

/** Starts a node with each example of the reference that has settings, on a free port and without its seeds. */
@Tag("slow")
class NodeSettingsPagesTest {

    private final Keyring keys = Keyring.of("a key of sixteen bytes");

    private static final Duration LIMIT = ofSeconds(20);
    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

    private final List<GossipNode> started = new ArrayList<>();

    @AfterEach
    void close() {
        started.forEach(GossipNode::dispose);
    }

    private GossipNode start(RSocketGossip settings, Address... seeds) {
        started.add(settings.bind("127.0.0.1", 0).seeds(Seeds.fixed(seeds)).startNow(LIMIT));
        return started.get(started.size() - 1);
    }

    private GossipNode startFirst() {
        return startFirst(RSocketGossip.cluster("shop"));
    }

    private GossipNode startFirst(RSocketGossip settings) {
        GossipNode first = start(settings.name("shop-1"));
        first.topic(FLAGS).put("sale", "on").block(LIMIT);
        return first;
    }

    private RSocketGossip deployment() {
        // docs begin
        RSocketGossip settings = RSocketGossip.cluster("shop")
                .bind("0.0.0.0", 7400)
                .seeds(Seeds.dns("shop-gossip", 7400))
                .secret(keys);
        // docs end
        return settings;
    }

    private static RSocketGossip withTwoSeeds() {
        RSocketGossip settings = RSocketGossip.cluster("shop").seeds(Seeds.fixed("shop-0:7400", "shop-1:7400"));
        return settings;
    }

    private RSocketGossip ofSettingsPage() {
        // docs begin
        RSocketGossip settings = RSocketGossip.cluster("shop")
                .bind("0.0.0.0", 7400)
                .secret(keys)
                .node(node -> node.expectedMembers(2))
                .socket(socket -> socket.withConnectTimeout(Duration.ofSeconds(5)));
        // docs end
        return settings;
    }

    private static RSocketGossip strict() {
        // docs begin
        RSocketGossip settings = RSocketGossip.cluster("shop").node(NodeSpec::strict);
        // docs end
        return settings;
    }

    private static RSocketGossip withBudget() {
        // docs begin
        RSocketGossip settings = RSocketGossip.cluster("shop").node(spec -> spec.heapBudget(512L << 20));
        // docs end
        return settings;
    }

    private static RSocketGossip withRights() {
        // docs begin
        RSocketGossip settings =
                RSocketGossip.cluster("shop").rights(Rights.readOnly(name -> name.startsWith("dashboard-")));
        // docs end
        return settings;
    }

    private static RSocketGossip traced() {
        ObservationRegistry observations = ObservationRegistry.create();
        // docs begin
        RSocketGossip settings = RSocketGossip.cluster("shop").node(spec -> spec.observations(observations));
        // docs end
        return settings;
    }

    private static RSocketGossip observer() {
        // docs begin
        RSocketGossip dashboard = RSocketGossip.cluster("shop")
                .seeds(Seeds.fixed("127.0.0.1:7400"))
                .observer();
        // docs end
        return dashboard;
    }

    @Test
    void nodeWithEachExampleFetchesATopic() {
        Address seed = startFirst(RSocketGossip.cluster("shop").secret(keys)).address();

        for (RSocketGossip settings : List.of(
                deployment(),
                withTwoSeeds(),
                ofSettingsPage(),
                strict(),
                withBudget(),
                withRights(),
                traced(),
                observer())) {
            Topic<String, String> flags = start(settings.secret(keys), seed).topic(FLAGS);
            flags.ready().block(LIMIT);
            assertThat(flags.get("sale")).isEqualTo("on");
        }
    }

    @Test
    void membersSeeTheZone() {
        // docs begin
        RSocketGossip settings = RSocketGossip.cluster("shop").zone("eu-west-1a");
        // docs end
        GossipNode other = start(RSocketGossip.cluster("shop"), start(settings).address());

        other.ready().block(LIMIT);

        assertThat(other.members().blockFirst(LIMIT))
                .matches(event -> event.member().zone().equals(Optional.of("eu-west-1a")));
    }

    @Test
    void nodeOutsideSpringStartsAndHandsItsWritesOver() {
        GossipNode first = startFirst(RSocketGossip.cluster("shop").secret(keys));
        Seeds seeds = Seeds.fixed(first.address());
        String host = "127.0.0.1";
        int port = 0;
        GossipNode node = RSocketGossip.cluster("shop")
                .bind(host, port)
                .secret(keys)
                .seeds(seeds)
                .startNow(ofSeconds(10));
        started.add(node);
        node.topic(FLAGS).put("search", "on").block(LIMIT);

        node.leave().block();

        assertThat(first.topic(FLAGS).get("search")).isEqualTo("on");
    }

    @Test
    void nodeHasMetersUntilItIsClosed() {
        MeterRegistry registry = new SimpleMeterRegistry();
        // docs begin
        GossipNode node = RSocketGossip.cluster("shop").meters(registry).startNow(Duration.ofSeconds(10));
        // docs end
        assertThat(registry.getMeters()).isNotEmpty();

        node.close();

        assertThat(node.isDisposed()).isTrue();
    }

    @Test
    void faultyNetworkKeepsNodesApartUntilItHeals() {
        // docs begin
        FaultyNetwork network = new FaultyNetwork();
        RSocketGossip settings = RSocketGossip.cluster("shop").name("shop-1").transport(network::over);
        network.cut("shop-1", "shop-2");
        // docs end

        GossipNode first = start(settings);
        first.topic(FLAGS).put("sale", "on").block(LIMIT);
        Topic<String, String> cutOff =
                start(settings.name("shop-2"), first.address()).topic(FLAGS);
        CompletableFuture<String> sale = cutOff.states()
                .mapNotNull(state -> state.entries().get("sale"))
                .next()
                .toFuture();

        assertThat(sale).failsWithin(Duration.ofMillis(500)).withThrowableOfType(TimeoutException.class);
        network.heal();
        assertThat(sale).succeedsWithin(LIMIT).isEqualTo("on");
    }

    @Test
    void changeIsWrittenWithItsKind() {
        JsonMapper mapper = JsonMapper.builder().addModule(new EventsModule()).build();

        assertThat(mapper.writeValueAsString(startFirst().topic(FLAGS).changes().blockFirst(LIMIT)))
                .contains("\"kind\":\"put\"");
    }

    @Test
    void normalStartLogsTheLinesOfThePage() throws IOException {
        String page = Files.readString(Path.of("../docs/troubleshooting.md"));
        UnaryOperator<String> withoutNumbers = line -> line.replaceAll("\\d{2,}|\\d+(?= (keys|ms))", "0");
        Address seed = startFirst().address();
        try (LogLines log = LogLines.ofAllLevels()) {
            start(RSocketGossip.cluster("shop").name("shop-2"), seed)
                    .topic(FLAGS)
                    .ready()
                    .block(LIMIT);

            assertThat(log.all().stream()
                            .filter(line -> line.startsWith("shop-2"))
                            .map(withoutNumbers))
                    .containsExactlyInAnyOrderElementsOf(page.split("```text\n", -1)[1]
                            .split("```", -1)[0]
                            .lines()
                            .map(withoutNumbers)
                            .toList());
        }
    }

    /** The proxy accepts each connection and closes it, as one does that has nothing behind it. */
    @Test
    void firstInstanceBehindAProxyWaitsForTheTimeOfUnansweredSeeds() {
        DisposableServer proxy = TcpServer.create()
                .host("127.0.0.1")
                .doOnConnection(Connection::dispose)
                .bindNow(LIMIT);
        try {
            long startNanos = System.nanoTime();
            RSocketGossip settings = RSocketGossip.cluster("shop")
                    .node(spec -> spec.joinWithin(ofMillis(1)).joinUnansweredWithin(ofSeconds(2)));

            start(settings, new Address("127.0.0.1", proxy.port()))
                    .topic(FLAGS)
                    .ready()
                    .block(LIMIT);

            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(ofMillis(1_900));
        } finally {
            proxy.disposeNow(LIMIT);
        }
    }
}
