package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Detection;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node of a Maelstrom test, which reads and writes JSON lines. The request {@code init} starts a Flux Gossip node
 * that reaches its peers through the same lines. Clients read and write its only topic.
 *
 * <p>Input is processed line by line; output may come from any thread.
 */
public final class MaelstromNode {

    /**
     * Slow failure detection. The only faults in a test are temporary partitions, so detection is not urgent, and
     * Maelstrom counts each probe as a message of the protocol.
     */
    private static final Detection DETECTION = Detection.probing().every(Duration.ofSeconds(5));

    /**
     * Number of nodes that serve as seeds. The others learn the remaining members from them, so that only one node of
     * each pair opens a connection.
     */
    private static final int SEEDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(MaelstromNode.class);

    private static final String CLUSTER = "maelstrom";

    private final Workload workload;
    private final Conduct conduct;
    private final Scheduler timers;
    private final UnaryOperator<NodeSpec> tuning;
    private final Consumer<String> out;

    private volatile @Nullable Running running;

    /** The parts that exist after {@code init}. */
    private record Running(GossipNode node, MaelstromTransport transport, Service service) {}

    /**
     * Creates a node that waits for its {@code init}.
     *
     * @param timers the source of time and timers
     * @param tuning changes the spec before the node starts; its seeds, timers and {@code maxLinks} are set afterwards
     * @param out receives each output line, without a line break
     */
    public MaelstromNode(
            Workload workload,
            Conduct conduct,
            Scheduler timers,
            UnaryOperator<NodeSpec> tuning,
            Consumer<String> out) {
        this.workload = workload;
        this.conduct = conduct;
        this.timers = timers;
        this.tuning = tuning;
        this.out = out;
    }

    /**
     * Processes an input line. Never throws: a failure is sent back as an error, or logged if no answer is possible.
     */
    public void take(String line) {
        try {
            dispatch(Envelope.parse(line));
        } catch (IllegalArgumentException malformed) {
            LOG.warn("{}", oneLine(malformed));
        } catch (RuntimeException fault) {
            LOG.error("a message could not be processed, and is skipped: {}", line, fault);
        }
    }

    private void dispatch(Envelope message) {
        Letter.in(message)
                .ifPresentOrElse(
                        this::receive,
                        () -> fulfil(message)
                                .onErrorResume(failure -> refusal(message, failure))
                                .subscribe(
                                        this::post, failure -> LOG.error("an answer could not be written", failure)));
    }

    /** Passes a letter to the transport. Before {@code init} it is dropped, and the peer retries. */
    private void receive(Letter letter) {
        Running now = running;
        if (now != null) {
            now.transport().receive(letter);
        }
    }

    private void post(Envelope message) {
        out.accept(message.line());
    }

    private Mono<Envelope> fulfil(Envelope request) {
        return Mono.defer(() -> answer(request.type(), request.body()))
                .filter(answer -> request.isQuestion())
                .map(answer -> request.answer(request.type() + "_ok", answer));
    }

    private Mono<ObjectNode> answer(String type, JsonNode request) {
        Running now = running;
        if (type.isEmpty()) {
            return Mono.error(Service.malformed("a body must be an object with a string as its type"));
        }
        if (type.equals("init")) {
            return init(request);
        }
        if (now == null) {
            return Mono.error(new RequestRefusedException(
                    ErrorCode.TEMPORARILY_UNAVAILABLE, "this node is not initialized; init must come first"));
        }
        return type.equals("topology") ? topology(request) : now.service().fulfil(type, request);
    }

    /** Acknowledges the suggested topology and ignores it: the dissemination of the topic chooses the peers. */
    private static Mono<ObjectNode> topology(JsonNode request) {
        return request.path("topology").isObject()
                ? Mono.fromSupplier(Json::object)
                : Mono.error(Service.malformed("a topology must be an object of neighbours by node"));
    }

    private Mono<ObjectNode> init(JsonNode request) {
        JsonNode self = request.path("node_id");
        JsonNode all = request.path("node_ids");
        if (!self.isString() || !all.isArray() || !all.valueStream().allMatch(JsonNode::isString)) {
            return Mono.error(Service.malformed("init must name this node, node_id, and all nodes, node_ids"));
        }
        if (running != null) {
            return Mono.error(new RequestRefusedException(ErrorCode.ABORT, "this node is already initialized"));
        }
        return start(
                        self.stringValue(),
                        all.valueStream().map(JsonNode::stringValue).toList())
                .onErrorMap(IllegalArgumentException.class, wrong -> Service.malformed(oneLine(wrong)))
                .thenReturn(Json.object());
    }

    private Mono<GossipNode> start(String self, List<String> all) {
        MaelstromTransport transport = new MaelstromTransport(self, timers, this::post);
        return Mono.defer(() -> tuning.apply(NodeSpec.of(CLUSTER, self).detection(DETECTION))
                        .maxLinks(all.size())
                        .seeds(Seeds.fixed(seeds(self, all)))
                        .timers(timers)
                        .start(transport))
                .doOnNext(node -> running = new Running(node, transport, workload.serve(node, conduct)));
    }

    /** Returns the seeds of a node: the first {@link #SEEDS} nodes or, for one of those, the nodes before it. */
    private static Address[] seeds(String self, List<String> all) {
        return all.stream()
                .limit(SEEDS)
                .takeWhile(node -> !node.equals(self))
                .map(MaelstromTransport::addressOf)
                .toArray(Address[]::new);
    }

    private Mono<Envelope> refusal(Envelope request, Throwable failure) {
        ErrorCode code = ErrorCode.of(failure);
        String text = oneLine(failure);
        if (code == ErrorCode.CRASH) {
            LOG.error("a request failed", failure);
        }
        if (!request.isQuestion()) {
            LOG.warn("the request of {} cannot be processed: {}", request.src(), text);
            return Mono.empty();
        }
        return Mono.just(
                request.answer("error", Json.object().put("code", code.number()).put("text", text)));
    }

    private static String oneLine(Throwable failure) {
        return String.valueOf(failure.getMessage()).replaceAll("\\s*[\\r\\n]+\\s*", " ");
    }

    /** Closes the node, if it has started. */
    public void close() {
        Running now = running;
        if (now != null) {
            now.node().dispose();
        }
    }
}
