package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records when each update reaches each node, and whether by a push or by repair. */
final class Arrivals {

    private record Arrival(long millis, boolean repaired) {}

    private final List<Arrival> arrivals = new ArrayList<>();

    /** Pushes that were sent in response to an answer, and so count as repair. */
    private final Set<Message> repairs = Collections.newSetFromMap(new IdentityHashMap<>());

    private @Nullable Version awaited;
    private long writtenMillis;
    private int missing;

    /** The notice that a core is handling; null during any other input. */
    private Message.@Nullable Notice currentNotice;

    private boolean answered;

    void forget() {
        arrivals.clear();
    }

    void wrote(Version version, Duration now, int others) {
        awaited = version;
        writtenMillis = now.toMillis();
        missing = others;
        repairs.clear();
    }

    boolean areComplete() {
        return missing == 0;
    }

    void sent(Message message) {
        if (answered && message instanceof Message.Push) {
            repairs.add(message);
        }
    }

    void arrived(Message.Notice notice) {
        currentNotice = notice;
    }

    void answered() {
        answered = true;
    }

    void stepped() {
        currentNotice = null;
        answered = false;
    }

    /** Records an arrival if the change is the awaited write, on a node other than its writer. */
    void changed(NodeId node, Effect.Changed changed, Duration now) {
        boolean elsewhere = awaited != null && !awaited.origin().equals(node);
        if (elsewhere
                && changed.updates().stream()
                        .map(Update::entry)
                        .anyMatch(entry -> entry != null && entry.version().equals(awaited))) {
            missing--;
            boolean pushed = currentNotice instanceof Message.Push push && !repairs.contains(push);
            arrivals.add(new Arrival(now.toMillis() - writtenMillis, !pushed));
        }
    }

    long medianMillis() {
        List<Arrival> sorted = arrivals.stream()
                .sorted(Comparator.comparingLong(Arrival::millis))
                .toList();
        return sorted.get((sorted.size() - 1) / 2).millis();
    }

    long worstMillis() {
        return worst().millis();
    }

    boolean isWorstRepaired() {
        return worst().repaired();
    }

    private Arrival worst() {
        return Collections.max(
                arrivals, Comparator.comparingLong(Arrival::millis).thenComparing(Arrival::repaired));
    }

    double repairedShare() {
        return (double) arrivals.stream().filter(Arrival::repaired).count() / arrivals.size();
    }
}
