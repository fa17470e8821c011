package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a run of tests that has leaked a buffer; the report shows where the buffer was allocated. It is registered for
 * all tests of this module, and checks after the last class of a JVM, since each collection takes 0.15 s.
 */
public final class NoLeaks implements BeforeAllCallback {

    private static final int COLLECTIONS = 3;

    private static final Queue<String> LEAKS = new ConcurrentLinkedQueue<>();

    @Override
    public void beforeAll(ExtensionContext context) {
        assertThat(ResourceLeakDetector.getLevel()).isEqualTo(ResourceLeakDetector.Level.PARANOID);
        ByteBufUtil.setLeakListener((type, records) -> LEAKS.add(type + ": " + records));
        // With several forks, each class has a root context of its own.
        context.getStore(ExtensionContext.StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(NoLeaks.class, key -> (AutoCloseable) NoLeaks::assertNoLeaks);
    }

    /** Netty reports a leak when the buffer has been collected and another one is allocated. */
    private static void assertNoLeaks() throws InterruptedException {
        for (int i = 0; i < COLLECTIONS; i++) {
            collect();
            PooledByteBufAllocator.DEFAULT.buffer(16).release();
        }
        assertThat(LEAKS).as("leaked buffers").isEmpty();
    }

    /** Collects the garbage, and waits until the JVM has begun to enqueue the cleared references. */
    private static void collect() throws InterruptedException {
        ReferenceQueue<Object> cleared = new ReferenceQueue<>();
        Reference<Object> marker = new WeakReference<>(new Object(), cleared);
        System.gc();
        assertThat(cleared.remove(Duration.ofSeconds(30).toMillis())).isSameAs(marker);
    }
}
