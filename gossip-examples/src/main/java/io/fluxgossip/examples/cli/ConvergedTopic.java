package io.fluxgossip.examples.cli;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Snapshot;
import io.fluxgossip.examples.page.ShortText;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/**
 * A subscription to the converged state of one topic, for the page. It is on the first node that is up, and moves to
 * another one when that node stops.
 */
final class ConvergedTopic implements AutoCloseable {

    private final TextSpec spec;
    private final Disposable subscription;
    private volatile @Nullable Reader reader;

    /**
     * What the subscriber has received for one key.
     *
     * @param reader the node of the subscriber; null if no node is up
     * @param value null if there is no state yet, or the key is not in it
     * @param members the nodes for which the reader waits if they do not confirm
     * @param failed the nodes that the reader regards as failed
     */
    record Emitted(
            String topic,
            @Nullable String reader,
            boolean hasState,
            @Nullable String value,
            List<String> members,
            List<String> failed) {}

    ConvergedTopic(Fleet fleet, TextSpec spec) {
        this.spec = spec;
        this.subscription = fleet.onNodeThatIsUp(List::getFirst, this::read).subscribe();
    }

    private Flux<Object> read(GossipNode node) {
        Reader next = new Reader(node);
        reader = next;
        return next.read();
    }

    String name() {
        return spec.name();
    }

    /** @param key null if nothing was written yet */
    Emitted emitted(@Nullable String key) {
        Reader current = reader;
        return current == null || current.node.isDisposed()
                ? new Emitted(name(), null, false, null, List.of(), List.of())
                : current.emitted(key);
    }

    @Override
    public void close() {
        subscription.dispose();
    }

    /** What one node has received since the subscription. */
    private final class Reader {
        private final GossipNode node;
        private final Set<String> everFailed = ConcurrentHashMap.newKeySet();
        private volatile @Nullable Snapshot<String, ?> state;

        Reader(GossipNode node) {
            this.node = node;
        }

        Flux<Object> read() {
            Flux<?> states =
                    spec.on().apply(node).topic().converged(Ack.holders()).doOnNext(next -> state = next);
            Flux<?> failures = node.members()
                    .ofType(MemberEvent.Failed.class)
                    .doOnNext(event -> everFailed.add(event.member().name()));
            return Flux.merge(states, failures);
        }

        Emitted emitted(@Nullable String key) {
            Snapshot<String, ?> last = state;
            Object value = last == null || key == null ? null : last.get(key);
            List<String> members =
                    node.currentMembers().stream().map(Member::name).toList();
            List<String> failed = everFailed.stream()
                    .filter(name -> !members.contains(name))
                    .sorted()
                    .toList();
            return new Emitted(
                    name(),
                    node.id().name(),
                    last != null,
                    value == null ? null : ShortText.comparable(value),
                    members,
                    failed);
        }
    }
}
