package io.fluxgossip.node.member;

import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.context.Effect;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/** Turns the calls that the core pursues, such as a wait for confirmations, into streams. Safe from any thread. */
public final class Waits {

    private final Loop loop;
    private final GossipCore core;
    private final AtomicLong lastCall = new AtomicLong();
    private final Map<Long, FluxSink<Effect.Progress>> sinks = new LinkedHashMap<>();

    public Waits(Loop loop, GossipCore core) {
        this.loop = loop;
        this.core = core;
    }

    /**
     * Emits the progress toward a goal within the loop, until it is cancelled. It begins after the queued calls of the
     * application, and fails when the node is closed.
     */
    public Flux<Effect.Progress> follow(Goal goal) {
        return follow(goal, loop::afterCalls);
    }

    /** Works like {@link #follow(Goal)}, but begins through this entrance. */
    public Flux<Effect.Progress> follow(Goal goal, Supplier<Loop.Entrance> entrance) {
        return Flux.create(
                sink -> {
                    long call = lastCall.incrementAndGet();
                    entrance.get().internalCall(() -> begin(call, goal, sink)).subscribe(null, sink::error);
                    sink.onDispose(() -> loop.background()
                            .submitInput(now -> sinks.remove(call) == null ? List.of() : core.cancel(now, call)));
                },
                FluxSink.OverflowStrategy.LATEST);
    }

    private boolean begin(long call, Goal goal, FluxSink<Effect.Progress> sink) {
        if (sink.isCancelled()) {
            return false; // The cancellation may have overtaken this task.
        }
        sinks.put(call, sink);
        loop.perform(core.await(loop.now(), call, goal));
        return true;
    }

    /** Completes within the loop after a time. */
    public Mono<Void> pause(long millis) {
        return follow(Goal.pause(millis), loop::background).next().then();
    }

    public void onProgress(Effect.Progress progress) {
        assert loop.isWithin();
        FluxSink<Effect.Progress> sink = sinks.get(progress.call());
        if (sink != null) {
            sink.next(progress);
        }
    }

    /** Fails all calls, because the node is closed. Handovers first report what is lost by that. */
    public void close() {
        assert loop.isWithin();
        core.unfinishedHandovers().forEach(this::onProgress);
        sinks.values()
                .forEach(sink -> sink.error(new NodeClosedException(loop.id().toString())));
        sinks.clear();
    }
}
