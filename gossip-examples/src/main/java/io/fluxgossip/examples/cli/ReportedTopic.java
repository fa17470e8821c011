package io.fluxgossip.examples.cli;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Change;
import io.fluxgossip.Explanation;
import io.fluxgossip.Held;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.Watch;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Prints the changes of a topic, one JSON line each.
 *
 * <p>A write returns only after its change has been printed. Otherwise two fast writes, such as {@code put} and
 * {@code remove}, could appear as one change.
 */
final class ReportedTopic {

    private static final Logger LOG = LoggerFactory.getLogger(ReportedTopic.class);

    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    /** Longest wait for a change to be printed. It never is if another node supersedes the write first. */
    private static final Duration PRINT_LIMIT = Duration.ofSeconds(1);

    private final TextTopic written;
    private final ReadableTopic<String, ?> topic;
    private final JsonLines events;

    /** The version of the last printed value of each key. This field and those below are guarded by {@code this}. */
    private final Map<String, Version> printed = new HashMap<>();

    private Mode mode;
    private String prefix = "";
    private Disposable following = Disposables.disposed();

    private @Nullable Agreement agreement;

    /**
     * Wraps an open topic.
     *
     * @param mode the mode in which the topic was opened; only later switches are printed
     */
    ReportedTopic(TextTopic written, Mode mode, JsonLines events) {
        this.written = written;
        this.topic = written.topic();
        this.mode = mode;
        this.events = events;
    }

    ReadableTopic<String, ?> topic() {
        return topic;
    }

    String name() {
        return topic.name();
    }

    /** Prints the current entries, and then each change, until the node is closed. */
    void follow() {
        watch("");
        topic.modes().subscribe(this::switched, this::onError);
        topic.agreement().subscribe(this::agreed, this::onError);
    }

    /** Restricts the output to keys with this prefix, and prints their current entries first. */
    synchronized void watch(String keyPrefix) {
        following.dispose();
        printed.clear();
        prefix = keyPrefix;
        following = topic.changes(Watch.prefix(keyPrefix)).subscribe(this::changed, this::onError);
    }

    private synchronized void changed(Change<String, ?> change) {
        if (change instanceof Change.Put<String, ?> put) {
            print("put", put.key(), String.valueOf(put.value()), put.version());
            printed.put(put.key(), put.version());
        } else if (change instanceof Change.Removed<String, ?> removed) {
            print("remove", removed.key(), null, removed.version());
            printed.remove(removed.key());
        }
        notifyAll();
    }

    private void print(String kind, String key, @Nullable String value, Version version) {
        events.write(JsonLines.event("change")
                .put("topic", name())
                .put("kind", kind)
                .put("key", key)
                .put("value", value)
                .put("origin", version.origin().name())
                .put("timestamp", version.timestamp())
                .put("time", JsonLines.time(version)));
    }

    private synchronized void switched(Mode to) {
        if (ModeName.of(to) != ModeName.of(mode)) {
            String name = ModeName.of(to).toString();
            events.write(JsonLines.event("mode").put("topic", name()).put("mode", name));
        }
        mode = to;
        notifyAll();
    }

    private void onError(Throwable failure) {
        LOG.error("topic {} is no longer reported", name(), failure);
    }

    private synchronized void agreed(Agreement now) {
        agreement = now;
        notifyAll();
    }

    // Commands; each blocks until it is done

    Version put(String key, String value, WriteOptions options) {
        Version version = done(written.put(key, value, options.how(lastVersion(key))));
        awaitCondition(() -> isPrintedSince(key, version));
        return version;
    }

    /** Deletes a key. The deletion is printed only if a value of the key was printed before. */
    Version remove(String key, WriteOptions options) {
        Version version = done(written.remove(key, options.expected(lastVersion(key))));
        awaitCondition(() -> !printed.containsKey(key) || isPrintedSince(key, version));
        return version;
    }

    /** See {@link TextTopic#add}. */
    Version add(String key, String value) {
        Version version = done(written.add(key, value));
        awaitCondition(() -> isPrintedSince(key, version));
        return version;
    }

    /** See {@link TextTopic#discard}. */
    Version discard(String key, String element) {
        return written.discard(key, element)
                .blockOptional(ANSWER_LIMIT)
                .orElseThrow(() -> new BadLineException("'" + element + "' is not in '" + key + "'"));
    }

    private boolean isPrintedSince(String key, Version version) {
        Version last = printed.get(key);
        return !key.startsWith(prefix) || (last != null && last.compareTo(version) >= 0);
    }

    private synchronized @Nullable Version lastVersion(String key) {
        return printed.get(key);
    }

    /** Waits for the members that hold a write to a topic of any kind. */
    static Held held(ReplicatedTopic topic, Version version, Ack wanted, Duration within) {
        return done(topic.whenHeldBy(version, wanted, within), ANSWER_LIMIT.plus(within));
    }

    /** Returns which members hold the last printed value of a key. */
    Explanation explain(String key) {
        Version version = lastVersion(key);
        if (version == null) {
            throw new BadLineException("'" + key + "' has no value here");
        }
        return done(topic.explain(version).next());
    }

    @Nullable
    String get(String key) {
        Object value = topic.get(key);
        return value == null ? null : value.toString();
    }

    /** All entries of one moment, by key. */
    SortedMap<String, String> state() {
        SortedMap<String, String> state = new TreeMap<>();
        done(topic.states().next()).entries().forEach((key, value) -> state.put(key, value.toString()));
        return state;
    }

    /** Returns the mode that was replaced. */
    Mode switchTo(Mode next, Scope scope) {
        Mode previous = done(topic.switchTo(next, scope));
        awaitCondition(() -> mode.equals(next));
        return previous;
    }

    /** Returns the latest agreement that the topic has emitted. */
    synchronized Agreement agreement() {
        awaitCondition(() -> agreement != null);
        return Objects.requireNonNull(agreement, "the topic has not emitted its agreement yet");
    }

    private static <T> T done(Mono<T> answer) {
        return done(answer, ANSWER_LIMIT);
    }

    static <T> T done(Mono<T> answer, Duration limit) {
        return Objects.requireNonNull(
                answer.block(limit), "the operation completed without a result; the node may be closed");
    }

    private synchronized void awaitCondition(BooleanSupplier condition) {
        long deadline = System.nanoTime() + PRINT_LIMIT.toNanos();
        long left = PRINT_LIMIT.toNanos();
        try {
            while (!condition.getAsBoolean() && left > 0) {
                wait(1 + left / 1_000_000);
                left = deadline - System.nanoTime();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
