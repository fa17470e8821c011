/** The values of the API, and the protocol core, which only the modules of the library see. */
module io.fluxgossip.protocol {
    requires transitive org.jspecify;

    exports io.fluxgossip.model;
    exports io.fluxgossip.model.internal to
            io.fluxgossip.api,
            io.fluxgossip.rsocket;
    exports io.fluxgossip.protocol to
            io.fluxgossip.api;
    exports io.fluxgossip.protocol.confirmation to
            io.fluxgossip.api;
    exports io.fluxgossip.protocol.context to
            io.fluxgossip.api;
    exports io.fluxgossip.protocol.event to
            io.fluxgossip.api;
    exports io.fluxgossip.protocol.merge to
            io.fluxgossip.api;
    exports io.fluxgossip.protocol.table to
            io.fluxgossip.api;
    // also for the transport, which carries messages
    exports io.fluxgossip.protocol.message to
            io.fluxgossip.api,
            io.fluxgossip.rsocket;
    // also for JournalDump, which reads a journal without a node
    exports io.fluxgossip.protocol.store to
            io.fluxgossip.api,
            io.fluxgossip.rsocket;
}
