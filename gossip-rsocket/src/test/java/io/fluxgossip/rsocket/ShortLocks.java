package io.fluxgossip.rsocket;

import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Allows BlockHound to wait for locks of Netty, Reactor and Jackson that are held only briefly and are missing from
 * those libraries' own integrations.
 *
 * <p>If BlockHound throws during a wait for a lock, the waiter stays queued and the lock may never be acquired again.
 * One false alarm could therefore end a connection, or stop the timers of all nodes in this JVM.
 */
public final class ShortLocks implements BlockHoundIntegration {

    @Override
    public void applyTo(BlockHound.Builder builder) {
        // Another thread may be allocating when the allocator replaces its magazines.
        builder.allowBlockingCallsInside("io.netty.buffer.AdaptivePoolingAllocator$Magazine", "free");
        // Takes the task out of the scheduler's queue; Reactor allows the same for tasks that are not periodic.
        builder.allowBlockingCallsInside("reactor.core.scheduler.PeriodicWorkerTask", "dispose");
        // Netty 4.1 reads the random device for the ids of DNS queries.
        builder.allowBlockingCallsInside("io.netty.resolver.dns.DnsQueryIdSpace$DnsQueryIdRange", "pushId");
        // Two threads may read the first values of a type at the same moment.
        builder.allowBlockingCallsInside(
                "tools.jackson.databind.deser.DeserializerCache", "_createAndCacheValueDeserializer");
    }
}
