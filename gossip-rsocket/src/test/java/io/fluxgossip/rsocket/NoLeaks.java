package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that has leaked a buffer. It is registered for all tests of this module. A buffer that is
 * collected late fails a later class, or the whole run; the report shows where the buffer was allocated.
 */
public final class NoLeaks implements BeforeAllCallback, AfterAllCallback {

    /** Number of collections after the last class. After the others there is one, since each takes 0.1 s. */
    private static final int FINAL_COLLECTIONS = 3;

    private static final Queue<String> LEAKS = new ConcurrentLinkedQueue<>();

    @Override
    public void beforeAll(ExtensionContext context) {
        assertThat(ResourceLeakDetector.getLevel()).isEqualTo(ResourceLeakDetector.Level.PARANOID);
        ByteBufUtil.setLeakListener((type, records) -> LEAKS.add(type + ": " + records));
        context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(NoLeaks.class, key ->
                (AutoCloseable) () -> assertNoLeaks(FINAL_COLLECTIONS));
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        assertNoLeaks(1);
    }

    /** Netty reports a leak when the buffer has been collected and another one is allocated. */
    private static void assertNoLeaks(int collections) throws InterruptedException {
        for (int i = 0; i < collections; i++) {
            collect();
            PooledByteBufAllocator.DEFAULT.buffer(16).release();
        }
        List<String> leaks =
                Stream.generate(LEAKS::poll).takeWhile(Objects::nonNull).toList();
        assertThat(leaks).isEmpty();
    }

    /** Collects the garbage, and waits until the JVM has begun to enqueue the cleared references. */
    private static void collect() throws InterruptedException {
        ReferenceQueue<Object> cleared = new ReferenceQueue<>();
        Reference<Object> marker = new WeakReference<>(new Object(), cleared);
        System.gc();
        assertThat(cleared.remove(Duration.ofSeconds(30).toMillis())).isSameAs(marker);
    }
}
