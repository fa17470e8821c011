package io.fluxgossip.spring.settings;

import io.fluxgossip.ReadableTopic;
import reactor.core.publisher.Flux;

/** The {@code stale-after} properties of a Spring application, for the parts of the integration in other packages. */
public interface StalenessSettings {

    /** Returns {@link ReadableTopic#staleAfter} with the settings of a topic; an empty stream if it has none. */
    Flux<Boolean> stalenessOf(ReadableTopic<?, ?> topic);
}
