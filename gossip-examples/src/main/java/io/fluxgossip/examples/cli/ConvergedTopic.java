package io.fluxgossip.examples.cli;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.Snapshot;
import io.fluxgossip.examples.page.ShortText;
import java.util.List;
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
     */
    record Emitted(
            String topic,
            @Nullable String reader,
            boolean hasState,
            @Nullable String value,
            List<String> members) {}

    ConvergedTopic(Fleet fleet, TextSpec spec) {
        this.spec = spec;
        this.subscription = fleet.onNodeThatIsUp(List::getFirst, this::read).subscribe();
    }

    private Flux<? extends Snapshot<String, ?>> read(GossipNode node) {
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
                ? new Emitted(name(), null, false, null, List.of())
                : current.emitted(key);
    }

    @Override
    public void close() {
        subscription.dispose();
    }

    /** What one node has received since the subscription. */
    private final class Reader {
        private final GossipNode node;
        private volatile @Nullable Snapshot<String, ?> state;

        Reader(GossipNode node) {
            this.node = node;
        }

        Flux<? extends Snapshot<String, ?>> read() {
            return spec.on().apply(node).topic().converged(Ack.holders()).doOnNext(next -> state = next);
        }

        Emitted emitted(@Nullable String key) {
            Snapshot<String, ?> last = state;
            Object value = last == null || key == null ? null : last.get(key);
            List<String> members =
                    node.currentMembers().stream().map(Member::name).toList();
            return new Emitted(
                    name(),
                    node.id().name(),
                    last != null,
                    value == null ? null : ShortText.comparable(value),
                    members);
        }
    }
}
