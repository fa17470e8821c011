package io.fluxgossip.node.loop;

import reactor.core.scheduler.Scheduler;

/** Creates the delivery for tests of streams that need no node. */
public final class Deliveries {

    private Deliveries() {}

    public static Delivery on(Scheduler timers, Scheduler subscribers) {
        return new Delivery("n", timers, subscribers, new SerialLoop(() -> {}, Runnable::run));
    }
}
