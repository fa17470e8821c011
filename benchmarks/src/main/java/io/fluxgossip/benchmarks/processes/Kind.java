package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.libraries.Library;

/** A part of the comparison. Each part has processes of its own. */
public enum Kind {
    /** Updates of a replicated map, after a warm-up. */
    STATE("State"),
    /** The first updates of a replicated map, with new processes in each turn. */
    FIRST_UPDATES("New processes"),
    /** Events, after a warm-up. */
    EVENTS("Events"),
    /** Additions to counters, after a warm-up. */
    COUNTERS("Counter's `add`"),
    /** Writes that return when all members hold them. A delay ends with that return. */
    CONFIRMED("`heldBy` all"),
    /** Updates of a map. A delay ends when the writer receives a converged state with the update. */
    CONVERGED("`put` until `converged`");

    public final String label;

    Kind(String label) {
        this.label = label;
    }

    boolean isOfferedBy(Library library) {
        return switch (this) {
            case STATE, FIRST_UPDATES, EVENTS -> true;
            case CONFIRMED -> library.isFlux() || library.name().startsWith("jgroups");
            case COUNTERS, CONVERGED -> library.isFlux();
        };
    }
}
