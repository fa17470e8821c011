/** Replicated state for reactive services, spread by gossip. The protocol core stays inside. */
module io.fluxgossip.api {
    requires java.management;
    requires transitive micrometer.core;
    requires transitive micrometer.observation;
    requires transitive reactor.core;
    requires transitive org.reactivestreams;
    requires transitive org.jspecify;
    requires tools.jackson.core;
    requires static tools.jackson.databind;
    requires static com.fasterxml.jackson.databind;
    requires static com.fasterxml.jackson.annotation;

    exports io.fluxgossip;
    exports io.fluxgossip.model;
    exports io.fluxgossip.storage;
    exports io.fluxgossip.testing;
    exports io.fluxgossip.transport;
    // for the transport, which carries messages
    exports io.fluxgossip.model.internal to io.fluxgossip.rsocket;
    exports io.fluxgossip.protocol.message to io.fluxgossip.rsocket;
    exports io.fluxgossip.transport.internal to io.fluxgossip.rsocket;
    // for JournalDump, which reads a journal without a node
    exports io.fluxgossip.protocol.store to io.fluxgossip.rsocket;
    // for RealTimer, which ends the pauses between pushes
    exports io.fluxgossip.node to io.fluxgossip.rsocket;
    exports io.fluxgossip.node.loop to io.fluxgossip.rsocket;
}
