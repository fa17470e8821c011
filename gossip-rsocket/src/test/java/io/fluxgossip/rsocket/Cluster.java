package io.fluxgossip.rsocket;

import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/** Real nodes on loopback that are closed together. Each node has the earlier ones as seeds. */
public final class Cluster implements AutoCloseable {

    public static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<GossipNode> nodes = new ArrayList<>();

    public GossipNode start(String name) {
        return start(name, spec -> spec);
    }

    public GossipNode start(String name, UnaryOperator<RSocketGossip> change) {
        String[] seeds = nodes.stream().map(node -> node.address().toString()).toArray(String[]::new);
        RSocketGossip spec = RSocketGossip.cluster("test").name(name).seeds(Seeds.fixed(seeds));
        return own(change.apply(spec).startNow(LIMIT));
    }

    /** Adds a node, so that it is closed with this cluster. */
    GossipNode own(GossipNode node) {
        nodes.add(node);
        return node;
    }

    /** Waits until the members with these names have joined, in any order, as seen by {@code node}. */
    static void awaitMet(GossipNode node, String... names) {
        Flux.from(node.members())
                .ofType(MemberEvent.Joined.class)
                .map(joined -> joined.member().name())
                .filter(name -> Stream.of(names).anyMatch(name::equals))
                .take(names.length)
                .then()
                .block(LIMIT);
    }

    @Override
    public void close() {
        nodes.forEach(GossipNode::dispose);
        Flux.fromIterable(nodes).flatMap(GossipNode::onDispose).blockLast(LIMIT);
    }
}
