package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.internal.NodeSettings;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.node.journal.OpenedJournal;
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
 * The subscription behind the {@link Mono} that starts a node: it opens the journal, then the port, and emits the
 * node. It owns both until the subscriber has received the node, so nothing leaks if the start fails or is
 * cancelled. A cancellation does not interrupt the current step; what that step opens is closed afterwards.
 */
public final class NodeStart extends Operators.MonoSubscriber<GossipNode, GossipNode> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeSettings settings;
    private final @Nullable Storage storage;
    private final Transport transport;

    private volatile boolean cancelled;

    /** Null until the node has started. */
    private volatile @Nullable GossipNode startedNode;

    /** The thread that is passing the node to the subscriber; null before and after that. */
    private volatile @Nullable Thread emittingThread;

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

    /** Returns a {@link Mono} that starts a node when it is subscribed to. The storage is null if there is none. */
    public static Mono<GossipNode> of(NodeSettings settings, @Nullable Storage storage, Transport transport) {
        return Mono.fromDirect(subscriber ->
                new NodeStart(settings, storage, transport, Operators.toCoreSubscriber(subscriber)).begin());
    }

    private void begin() {
        actual.onSubscribe(this);
        OpenedJournal.open(storage, settings, () -> cancelled)
                .flatMap(this::listen)
                .contextWrite(context -> context.putAll(actual.currentContext().readOnly()))
                .subscribe(this::emit, this::fail);
    }

    /**
     * Cancels the start, and closes the node if the cancellation has raced with its emission.
     *
     * <p>Whether a cancellation means that the node is unwanted depends on the subscriber. The final subscribers
     * behind {@code subscribe} and {@code block} cancel only if they have not taken the node, so it is closed. An
     * operator also cancels a source whose value it goes on to use, so the node stays open. The two are
     * distinguished by their types: a final subscriber is a {@link Disposable}, but no {@link Subscription}. So a
     * builder must return this {@link Mono} without operators of its own.
     */
    @Override
    public void cancel() {
        cancelled = true;
        super.cancel();
        boolean isFinalSubscriber = actual instanceof Disposable && !(actual instanceof Subscription);
        boolean isCancelledByEmission = Thread.currentThread().equals(emittingThread);
        if (isFinalSubscriber && !isCancelledByEmission) {
            discard(startedNode);
        }
    }

    @Override
    protected void discard(@Nullable GossipNode node) {
        if (node != null) {
            node.dispose();
        }
    }

    /**
     * Starts the node unless the start is cancelled. After a cancellation or a failure the journal is closed, before
     * the subscriber receives the error.
     */
    private Mono<GossipNode> listen(OpenedJournal contents) {
        return Mono.defer(() -> cancelled
                        ? contents.close().then(Mono.empty())
                        : LocalNode.start(settings, contents, transport))
                // The failure may be that Reactor is too old, and lacks onErrorComplete.
                .onErrorResume(failure ->
                        contents.close().onErrorResume(_ -> Mono.empty()).then(Mono.error(failure)));
    }

    private void emit(GossipNode node) {
        emittingThread = Thread.currentThread();
        startedNode = node;
        complete(node);
        emittingThread = null;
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
