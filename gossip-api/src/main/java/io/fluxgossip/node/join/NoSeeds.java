package io.fluxgossip.node.join;

import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import java.util.List;
import reactor.core.publisher.Flux;

/** The result of {@link Seeds#none()}, which a node recognizes by its identity. */
public enum NoSeeds implements Seeds {
    INSTANCE;

    @Override
    public Flux<List<Address>> addresses() {
        return Flux.empty();
    }
}
