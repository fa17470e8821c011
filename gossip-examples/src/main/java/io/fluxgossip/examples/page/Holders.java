package io.fluxgossip.examples.page;

import io.fluxgossip.Explanation;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Tracks which members in other processes hold the last write of each topic. Thread-safe. */
final class Holders {

    private final Map<String, Write> last = new ConcurrentHashMap<>();
    private final Map<String, Version> asked = new ConcurrentHashMap<>();
    private final Map<String, Disposable.Swap> asking = new ConcurrentHashMap<>();
    private final Map<String, Explanation> known = new ConcurrentHashMap<>();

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

    private static boolean isKnown(Receipt receipt) {
        return switch (receipt) {
            case NO_ANSWER, SUSPECTED, NOT_CONNECTED, GONE -> false;
            default -> true;
        };
    }
}
