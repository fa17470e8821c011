package io.fluxgossip.protocol.link;

import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.PeerLink.Phase;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The links whose connections are not open, by phase, in the order in which they entered it. */
final class LinkPhases {

    private final Map<Phase, Set<PeerLink>> links = new EnumMap<>(Phase.class);

    /** Returns a live view of the links in a phase. */
    Set<PeerLink> in(Phase phase) {
        return links.computeIfAbsent(phase, first -> new SparseSet<>());
    }

    List<PeerLink> notUp() {
        List<PeerLink> found = new ArrayList<>();
        links.values().forEach(found::addAll);
        return found;
    }

    void enter(PeerLink link, Phase phase) {
        remove(link);
        link.setPhase(phase);
        if (phase != Phase.UP) {
            in(phase).add(link);
        }
    }

    void remove(PeerLink link) {
        if (link.phase() != Phase.UP) {
            in(link.phase()).remove(link);
        }
    }
}
