package io.fluxgossip.examples.cli;

import io.fluxgossip.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Measures how long the writes of one node take to reach the other nodes.
 *
 * @param writer the topic on the node that writes
 * @param others the same topic on the others, by the name of the node; at least one
 * @param limit how long to wait for all of them
 */
record ObservingNodes(Topic<String, String> writer, Map<String, Topic<String, String>> others, Duration limit) {

    /**
     * Writes, and measures until a subscriber on each other node has seen it.
     *
     * @param value must differ from the current value of the key
     * @throws CommandFailedException if a node has not seen the write within the limit
     */
    Spread watch(String key, String value) {
        List<WriteObserver> observers = others.entrySet().stream()
                .map(other -> new WriteObserver(other.getKey(), other.getValue()))
                .toList();
        Disposable.Composite watching = Disposables.composite();
        try {
            observers.forEach(observer -> watching.add(observer.watchFor(key, value)));
            await(observers, WriteObserver::ready, "what " + writer.name() + " held before");
            long written = System.nanoTime();
            writer.put(key, value).block(limit);
            await(observers, WriteObserver::seen, writer.name() + "/" + key + "=" + value);
            return new Spread(observers.stream()
                    .map(observer -> Duration.ofNanos(observer.seen().join() - written))
                    .toList());
        } finally {
            watching.dispose();
        }
    }

    private void await(
            List<WriteObserver> observers, Function<WriteObserver, CompletableFuture<?>> stage, String what) {
        CompletableFuture<?>[] all = observers.stream().map(stage).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(all).get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException | InterruptedException unseen) {
            String missing = observers.stream()
                    .filter(observer -> !stage.apply(observer).isDone())
                    .map(WriteObserver::node)
                    .collect(Collectors.joining(", "));
            throw new CommandFailedException(
                    what + " was not seen within " + limit.toSeconds() + " s on " + missing, unseen);
        }
    }
}
