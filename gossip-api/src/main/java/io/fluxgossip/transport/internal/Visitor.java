package io.fluxgossip.transport.internal;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.transport.Transport;
import java.time.Instant;
import java.util.Optional;

/**
 * Stands in for a node that is never started, so that a transport can examine an address. A node that the visitor
 * connects to checks it like any other node, and reveals its own identity and time, but does not add it to its members.
 *
 * @param hello the first message of the visitor, which does not depend on its address
 */
public record Visitor(Hello hello) implements Transport.Host, Transport.Traffic, Transport.Certificate {

    @Override
    public NodeId id() {
        return hello.node();
    }

    @Override
    public Hello hello(Address own) {
        return hello;
    }

    @Override
    public Optional<String> refusalOf(Hello peer) {
        return Optional.empty();
    }

    @Override
    public Transport.Inbound connected(Transport.Connection connection) {
        return new VisitorResponder();
    }

    // A visitor has no meters. Its caller receives a refusal as the error of the attempt to connect.

    @Override
    public Transport.Traffic traffic() {
        return this;
    }

    @Override
    public void sent(int bytes) {}

    @Override
    public void received(int bytes) {}

    @Override
    public void refused(String reason) {}

    @Override
    public void refusedAgain() {}

    @Override
    public void plain() {}

    @Override
    public Transport.Certificate certificate() {
        return this;
    }

    @Override
    public void renewed(Instant end) {}

    @Override
    public void notRenewed() {}
}
