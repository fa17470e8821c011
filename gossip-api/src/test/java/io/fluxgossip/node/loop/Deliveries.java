package io.fluxgossip.node.loop;

import io.fluxgossip.node.stream.LogBudget;
import reactor.core.scheduler.Scheduler;

/** Creates the delivery for tests of streams that need no node. */
public final class Deliveries {

    private Deliveries() {}

    public static Delivery on(Scheduler timers, Scheduler subscribers) {
        return new Delivery("n", timers, subscribers, new SerialLoop(() -> {}, Runnable::run), (task, delay) -> {});
    }

    /** Returns a budget that releases read changes only when it needs their room. */
    public static LogBudget budgetOn(Delivery delivery) {
        return new LogBudget(delivery, release -> {});
    }
}
