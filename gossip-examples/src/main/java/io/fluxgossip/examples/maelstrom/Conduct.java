package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.TopicSettings;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;

/** The settings that decide how updates of the topic travel. */
public record Conduct(Mode mode, Dissemination dissemination, Reconciliation reconciliation) {

    /** Applies these settings to the spec of a topic. */
    <S extends TopicSettings<S>> S of(S topic) {
        return topic.mode(mode).dissemination(dissemination).reconciliation(reconciliation);
    }
}
