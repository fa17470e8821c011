/** An application that uses the library from the module path. */
module consumer {
    requires com.h2database.mvstore;
    requires io.fluxgossip.api;
    requires io.fluxgossip.rsocket;
    requires reactor.core;
}
