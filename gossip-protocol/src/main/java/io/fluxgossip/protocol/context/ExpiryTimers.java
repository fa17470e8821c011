package io.fluxgossip.protocol.context;

import java.util.TreeSet;

/** The timers for the next value of a topic that expires. */
public final class ExpiryTimers {

    private final CoreContext context;
    private final String topic;

    /** The times at which the running timers fire. A further one is started only if it is earlier than all of them. */
    private final TreeSet<Long> armed = new TreeSet<>();

    public ExpiryTimers(CoreContext context, String topic) {
        this.context = context;
        this.topic = topic;
    }

    /** Makes sure that a timer fires no later than this time of the clock for lifetimes. */
    public void arm(long endMillis) {
        if (armed.isEmpty() || endMillis < armed.first()) {
            long at = Math.max(context.leaseMillis() + 1, endMillis);
            armed.add(at);
            context.arm(new Timer(Timer.Kind.EXPIRY, topic, null, at), at - context.leaseMillis());
        }
    }

    public void fired(long atMillis) {
        armed.remove(atMillis);
    }
}
