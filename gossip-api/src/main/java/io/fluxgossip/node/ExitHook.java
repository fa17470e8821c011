package io.fluxgossip.node;

import io.fluxgossip.node.join.Handovers;
import io.fluxgossip.node.loop.Loop;
import reactor.core.publisher.Mono;

/**
 * Delays the end of the JVM until the completed writes of a node are sent and stored. It does not leave or close the
 * node, since a shutdown hook of the application may still write.
 */
final class ExitHook {

    private final Engine engine;
    private final Thread thread;

    ExitHook(Engine engine) {
        this.engine = engine;
        this.thread = new Thread(
                null,
                this::run,
                "gossip-" + engine.id().name() + "-exit",
                0,
                /* inheritInheritableThreadLocals= */ false);
    }

    /** Does nothing in virtual time, which would not pass. */
    void add() {
        try {
            if (engine.loop().hasRealTime()) {
                Runtime.getRuntime().addShutdownHook(thread);
            }
        } catch (IllegalStateException exiting) {
            // A node that starts in a shutdown hook has to be closed there.
        }
    }

    void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException exiting) {
            // The hook is running, and ends because the node is closed.
        }
    }

    /** The thread that has called {@code System.exit} may be running the loop, which then never goes on. */
    private void run() {
        Loop loop = engine.loop();
        Mono<Void> answer = loop.background().internalCall(() -> true).then().onErrorComplete();
        if (loop.awaitIfMayBlock(answer, Handovers.EXIT_IDLE_MILLIS)) {
            loop.awaitIfMayBlock(engine.saveCompletedWrites(), Handovers.TOTAL_MILLIS);
        }
    }
}
