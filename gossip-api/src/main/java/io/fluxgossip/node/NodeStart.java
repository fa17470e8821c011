package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.node.journal.JournalContents;
import io.fluxgossip.node.settings.NodeSettings;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Starts one node: opens the journal, then the port. It owns both until the subscriber receives the node. If the
 * subscriber cancels, the current step is not interrupted, and what it opened is closed afterwards.
 */
public final class NodeStart extends Operators.MonoSubscriber<GossipNode, GossipNode> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeSettings settings;
    private final @Nullable Storage storage;
    private final Transport transport;

    private volatile boolean cancelled;
    private volatile @Nullable GossipNode started;

    /** The thread that is passing the node to the subscriber. */
    private volatile @Nullable Thread emitting;

    private NodeStart(
            NodeSettings settings,
            @Nullable Storage storage,
            Transport transport,
            CoreSubscriber<? super GossipNode> subscriber) {
        super(subscriber);
        this.settings = settings;
        this.storage = storage;
        this.transport = transport;
    }

    public static Mono<GossipNode> of(NodeSettings settings, @Nullable Storage storage, Transport transport) {
        return Mono.fromDirect(subscriber ->
                new NodeStart(settings, storage, transport, Operators.toCoreSubscriber(subscriber)).begin());
    }

    private void begin() {
        actual.onSubscribe(this);
        JournalContents.open(storage, settings, () -> cancelled)
                .flatMap(this::listen)
                .contextWrite(context -> context.putAll(actual.currentContext().readOnly()))
                .subscribe(this::emit, this::fail);
    }

    /**
     * A cancellation can cross the node on its way. The subscribers behind {@code subscribe} and {@code block} cancel
     * only if they have not taken it, so it is closed then. Operators also cancel a source whose value they use.
     */
    @Override
    public void cancel() {
        cancelled = true;
        super.cancel();
        boolean isLastSubscriber = actual instanceof Disposable && !(actual instanceof Subscription);
        if (isLastSubscriber && !Thread.currentThread().equals(emitting)) {
            discard(started);
        }
    }

    @Override
    protected void discard(@Nullable GossipNode node) {
        if (node != null) {
            node.dispose();
        }
    }

    /** If a step fails, everything that was opened is closed before the subscriber gets the error. */
    private Mono<GossipNode> listen(JournalContents contents) {
        return Mono.defer(() -> cancelled
                        ? contents.close().then(Mono.empty())
                        : LocalNode.start(settings, contents, transport))
                .onErrorResume(failure -> contents.close().onErrorComplete().then(Mono.error(failure)));
    }

    private void emit(GossipNode node) {
        emitting = Thread.currentThread();
        started = node;
        complete(node);
        emitting = null;
    }

    private void fail(Throwable failure) {
        if (cancelled) {
            LOG.warn(
                    "the start of {} was cancelled, and has failed: {}",
                    settings.config().self(),
                    GossipException.reasonOf(failure));
        } else {
            actual.onError(failure);
        }
    }
}
