package io.fluxgossip.rsocket.admission;

import io.fluxgossip.transport.internal.TokenBucket;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of requests or handshakes per second from each remote address, with one token bucket for each. All
 * IPv6 addresses with the same first 64 bits count as one address. Safe from any thread.
 */
public final class Rates {

    /** Maximum number of buckets. Beyond it, the address that has not connected for the longest time is forgotten. */
    private static final int MAX_ADDRESSES = 4_096;

    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final int perSecond;

    private final Map<Object, TokenBucket> byAddress = new LinkedHashMap<>(16, 0.75F, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, TokenBucket> eldest) {
            return size() > MAX_ADDRESSES;
        }
    };

    /** Allows this many requests per second from each address. */
    public Rates(int perSecond) {
        this.perSecond = perSecond;
    }

    /** Returns the bucket that all connections from this address share. Its clock is {@link System#nanoTime}. */
    public synchronized TokenBucket of(@Nullable SocketAddress from) {
        return byAddress.computeIfAbsent(
                AddressGroups.groupOf(from),
                group -> new TokenBucket(perSecond, NANOS_PER_SECOND / perSecond, System.nanoTime()));
    }
}
