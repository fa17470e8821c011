package io.fluxgossip.examples.cli;

import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.RSocketSpec;
import io.fluxgossip.testing.FaultyNetwork;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The nodes of one cluster in this JVM, {@code node-1} and so on, on sockets of the loopback interface. */
final class Fleet implements AutoCloseable {

    /** Time from the end of a node's stream until another node is chosen for it. */
    private static final Duration RESUBSCRIBE_AFTER = Duration.ofMillis(400);

    private final UnaryOperator<RSocketGossip> guard;
    private final FaultyNetwork network = new FaultyNetwork();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Map<String, GossipNode> nodes = Collections.synchronizedMap(new LinkedHashMap<>());

    /** @param guard adds the security settings to each node; all nodes may share one certificate */
    Fleet(UnaryOperator<RSocketGossip> guard) {
        this.guard = guard;
    }

    /** Starts another node, with all running nodes as its seeds. */
    GossipNode startOne(Duration limit) {
        return start(nextName(), limit);
    }

    /** The name of the next node. */
    String nextName() {
        return "node-" + (nodes.size() + 1);
    }

    /** Starts a node with this name. It replaces a closed node of the same name. */
    GossipNode start(String name, Duration limit) {
        String[] others = up().stream().map(node -> node.address().toString()).toArray(String[]::new);
        GossipNode node = BadArgumentException.check(() -> guard.apply(RSocketGossip.cluster("demo"))
                .name(name)
                .seeds(Seeds.fixed(others))
                .socket(Fleet::sharingItsCertificate)
                .transport(network::over)
                .meters(meters)
                .startNow(limit));
        nodes.put(name, node);
        return node;
    }

    /** The nodes that were not closed. */
    List<GossipNode> up() {
        synchronized (nodes) {
            return nodes.values().stream().filter(node -> !node.isDisposed()).toList();
        }
    }

    /**
     * Returns the nodes that were not closed, for an action that needs one.
     *
     * @throws IllegalArgumentException if there is none
     */
    List<GossipNode> requireUp() {
        List<GossipNode> up = up();
        if (up.isEmpty()) {
            throw new IllegalArgumentException("No node is up. Choose a node, and click “Start again”.");
        }
        return up;
    }

    /**
     * Emits the elements of a stream on one node, and continues on another node when that one stops. Never completes.
     *
     * @param choice selects one of the nodes that are up, of which there is at least one
     */
    <T> Flux<T> onNodeThatIsUp(Function<List<GossipNode>, GossipNode> choice, Function<GossipNode, Flux<T>> stream) {
        return Mono.fromSupplier(this::up)
                .filter(up -> !up.isEmpty())
                .map(choice)
                .flatMapMany(stream)
                .onErrorComplete(NodeClosedException.class)
                .repeatWhen(stopped -> stopped.delayElements(RESUBSCRIBE_AFTER));
    }

    /** Returns whether a node with this name was ever started. */
    boolean hasStarted(String name) {
        return nodes.containsKey(name);
    }

    /** The names of the nodes that were not closed. */
    List<String> namesUp() {
        return up().stream().map(node -> node.id().name()).toList();
    }

    /** The network between the nodes, which can inject faults. */
    FaultyNetwork network() {
        return network;
    }

    /** The registry with the meters of all nodes. */
    MeterRegistry meters() {
        return meters;
    }

    private static RSocketSpec sharingItsCertificate(RSocketSpec socket) {
        return socket.tls()
                .map(tls -> socket.tls(tls.identity((certificate, node) -> true)))
                .orElse(socket);
    }

    /** Blocks until each node has seen all others join. */
    void awaitEachOther(Duration limit) {
        int others = nodes.size() - 1;
        Mono<Void> met = Flux.fromIterable(up())
                .flatMap(node -> node.members().ofType(MemberEvent.Joined.class).take(others), nodes.size())
                .then();
        try {
            met.block(limit);
        } catch (IllegalStateException late) {
            throw new CommandFailedException("not all nodes were connected within " + limit.toSeconds() + " s", late);
        }
    }

    GossipNode first() {
        return nodes.values().iterator().next();
    }

    int size() {
        return nodes.size();
    }

    /** The topic on each node, by the name of the node; the first node comes first. */
    Map<String, Topic<String, String>> open(TopicSpec<String, String> spec) {
        Map<String, Topic<String, String>> opened = new LinkedHashMap<>();
        up().forEach(node -> opened.put(node.id().name(), node.topic(spec)));
        return opened;
    }

    /** Closes all nodes immediately, without leaving the cluster. */
    @Override
    public void close() {
        up().forEach(GossipNode::dispose);
    }
}
