package io.fluxgossip.benchmarks.endurance;

import io.fluxgossip.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;

/** Writes to its own keys as fast as its node accepts it, on its own thread. */
final class Writer {

    private static final int KEYS = 10_000;
    private static final int BATCH = 1_000;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Completes the 12 digits of the number to a value of 64 characters. */
    private static final String PADDING = "v".repeat(52);

    private final Topic<String, String> topic;
    private final List<String> keys;
    private final FutureTask<?> writing = new FutureTask<>(this::write, null);
    private final String name;
    private volatile boolean ending;
    private volatile long written;

    /** @param name the name of the thread, and the prefix of its keys */
    Writer(String name, Topic<String, String> topic) {
        this.topic = topic;
        this.keys = IntStream.range(0, KEYS)
                .mapToObj(key -> String.format(Locale.ROOT, "%s %09d", name, key))
                .toList();
        this.name = name;
    }

    void start() {
        new Thread(writing, name).start();
    }

    private void write() {
        while (!ending) {
            long first = written;
            topic.putAll(Flux.range(0, BATCH).map(next -> Map.entry(key(first + next), value(first + next))))
                    .block(LIMIT);
            written = first + BATCH;
        }
    }

    private String key(long number) {
        return keys.get((int) (number % KEYS));
    }

    private static String value(long number) {
        return String.format(Locale.ROOT, "%012d", number) + PADDING;
    }

    long written() {
        return written;
    }

    /** Stops writing, and waits for the last batch. Throws if a write has failed. */
    void end() throws InterruptedException, ExecutionException {
        ending = true;
        writing.get();
    }

    /** The last value of each key that it has written. */
    Map<String, String> last() {
        Map<String, String> last = new HashMap<>();
        for (long number = Math.max(0, written - KEYS); number < written; number++) {
            last.put(key(number), value(number));
        }
        return last;
    }
}
