package io.fluxgossip.examples.page;

import io.fluxgossip.Agreement;
import io.fluxgossip.Explanation;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** Tracks which members in other processes hold each topic, and its last write. Thread-safe. */
final class Holders {

    /** Time without a call after which the members are no longer compared, since that costs messages. */
    private static final Duration IDLE = Duration.ofSeconds(5);

    private final Map<String, Write> last = new ConcurrentHashMap<>();
    private final Map<String, Version> asked = new ConcurrentHashMap<>();
    private final Map<String, Disposable.Swap> asking = new ConcurrentHashMap<>();
    private final Map<String, Explanation> known = new ConcurrentHashMap<>();
    private final Map<String, Flux<Agreement>> agreements = new ConcurrentHashMap<>();

    private record Write(ReplicatedTopic topic, Version version) {}

    /** Records a new write, which makes the receipts for the previous one obsolete. */
    void written(ReplicatedTopic topic, Version version) {
        last.put(topic.name(), new Write(topic, version));
    }

    /** Requests receipts for the last write of each topic, unless they were requested before. */
    void ask() {
        last.forEach((name, write) -> {
            if (!write.version().equals(asked.put(name, write.version()))) {
                asking.computeIfAbsent(name, first -> Disposables.swap())
                        .update(write.topic()
                                .explain(write.version())
                                .subscribe(explanation -> known.put(name, explanation), failure -> {}));
            }
        });
    }

    /** Returns whether a member holds the last write, by topic. Omits topics for which that is unknown. */
    Map<String, Boolean> of(String member) {
        Map<String, Boolean> holds = new HashMap<>();
        known.forEach((topic, explanation) -> {
            Write write = last.get(topic);
            if (write != null && write.version().equals(explanation.version())) {
                explanation.members().stream()
                        .filter(holder -> holder.name().equals(member) && isKnown(holder.receipt()))
                        .forEach(holder -> holds.put(topic, holder.receipt() == Receipt.HELD));
            }
        });
        return holds;
    }

    /** Returns the latest agreement, and keeps the comparison of the members running. Null until it has a result. */
    @Nullable
    Agreement agreement(ReplicatedTopic topic) {
        Flux<Agreement> replayed = agreements.computeIfAbsent(
                topic.name(),
                name -> topic.agreement().onErrorComplete().replay(1).refCount(1, IDLE));
        AtomicReference<@Nullable Agreement> latest = new AtomicReference<>();
        replayed.subscribe(latest::set).dispose();
        return latest.get();
    }

    private static boolean isKnown(Receipt receipt) {
        return switch (receipt) {
            case NO_ANSWER, SUSPECTED, NOT_CONNECTED, GONE -> false;
            default -> true;
        };
    }
}
