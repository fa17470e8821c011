package io.fluxgossip.benchmarks.endurance;

import io.fluxgossip.Topic;
import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.ArrayList;
import java.util.List;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Measures under load how long updates take to reach a subscriber on another node. */
final class Latencies implements AutoCloseable {

    private static final String KEY = "now";

    private final Topic<String, String> from;
    private final Disposable.Composite subscribers = Disposables.composite();
    private final List<Double> millis = new ArrayList<>();

    Latencies(Topic<String, String> from, List<Topic<String, String>> others) {
        this.from = from;
        others.forEach(other -> subscribers.add(
                other.value(KEY).subscribe(value -> value.ifPresent(sent -> note(Long.parseLong(sent))))));
    }

    private synchronized void note(long sent) {
        millis.add((System.nanoTime() - sent) / 1e6);
    }

    /** Writes a probe whose value is the current time. */
    void send() {
        from.put(KEY, String.valueOf(System.nanoTime())).subscribe();
    }

    /** Returns the delays since the last call, in milliseconds. */
    synchronized Spread take() {
        Spread taken = new Spread(millis);
        millis.clear();
        return taken;
    }

    @Override
    public void close() {
        subscribers.dispose();
    }
}
