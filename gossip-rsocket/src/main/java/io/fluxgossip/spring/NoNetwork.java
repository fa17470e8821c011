package io.fluxgossip.spring;

import io.fluxgossip.model.Address;
import io.fluxgossip.transport.Transport;
import reactor.core.publisher.Mono;

/** The transport of a node whose topics work locally: it has no port, and reaches no other node. */
record NoNetwork(int maxMessageBytes) implements Transport, Transport.Listener {
    @Override
    public Mono<Transport.Listener> listen(Transport.Host host) {
        return Mono.just(this);
    }

    @Override
    public Address address() {
        return new Address("127.0.0.1", 0);
    }

    @Override
    public Mono<Transport.Connection> connect(Address to) {
        return Mono.error(new IllegalStateException("this node has no network (fluxgossip.enabled)"));
    }

    @Override
    public Mono<Void> close() {
        return Mono.empty();
    }
}
