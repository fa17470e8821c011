package io.fluxgossip.examples.cli;

import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * The time that one write took to reach the other nodes.
 *
 * @param delays one for each other node, ascending; at least one
 */
record Spread(List<Duration> delays) {

    Spread {
        delays = delays.stream().sorted().toList();
        if (delays.isEmpty()) {
            throw new IllegalArgumentException("a write needs at least one other node");
        }
    }

    /** The delay of the first node that saw the write. */
    Duration first() {
        return delays.getFirst();
    }

    /** The delay of the last node that saw the write. */
    Duration last() {
        return delays.getLast();
    }

    /** Returns the median of the {@link #last()} delays; for an even count, the upper median. */
    static Duration median(Collection<Spread> spreads) {
        List<Duration> ascending = spreads.stream().map(Spread::last).sorted().toList();
        return ascending.get(ascending.size() / 2);
    }
}
