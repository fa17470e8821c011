/** Replicated state for reactive services, spread by gossip. */
module io.fluxgossip.api {
    requires transitive io.fluxgossip.protocol;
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
    exports io.fluxgossip.storage;
    exports io.fluxgossip.testing;
    exports io.fluxgossip.transport;
    // for the transport
    exports io.fluxgossip.transport.internal to
            io.fluxgossip.rsocket;
    // for RealTimer, which ends the pauses between pushes, and for ThrottledLog
    exports io.fluxgossip.node to
            io.fluxgossip.rsocket;
    exports io.fluxgossip.node.loop to
            io.fluxgossip.rsocket;
}
