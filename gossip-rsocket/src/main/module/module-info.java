/** Nodes over RSocket. */
module io.fluxgossip.rsocket {
    requires transitive io.fluxgossip.api;
    requires java.naming;
    requires rsocket.core;
    requires rsocket.transport.netty;
    requires reactor.netty.core;
    requires org.slf4j;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.dns;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.resolver;
    requires io.netty.resolver.dns;
    requires io.netty.transport;
    // for Reactor Netty, which is an automatic module and cannot ask
    requires io.netty.handler.proxy;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    // for io.fluxgossip.mvstore
    requires static com.h2database.mvstore;
    // for io.fluxgossip.spring
    requires static spring.aop;
    requires static spring.beans;
    requires static spring.boot;
    requires static spring.boot.actuator;
    requires static spring.boot.actuator.autoconfigure;
    requires static spring.boot.autoconfigure;
    requires static spring.boot.health;
    requires static spring.context;
    requires static spring.core;
    requires static spring.web;
    requires static jakarta.servlet;
    requires static tools.jackson.databind;
    requires static com.fasterxml.jackson.databind;
    // for what lies below it
    requires static com.github.benmanes.caffeine;
    requires static dev.openfeature.sdk;
    requires static spring.boot.test;
    requires static spring.boot.web.server;
    requires static spring.context.support;
    requires static spring.tx;

    exports io.fluxgossip.mvstore;
    exports io.fluxgossip.rsocket;
    exports io.fluxgossip.rsocket.bounds;
    exports io.fluxgossip.rsocket.diagnosis;
    exports io.fluxgossip.rsocket.secret;
    exports io.fluxgossip.rsocket.tls;
    exports io.fluxgossip.spring;
    exports io.fluxgossip.spring.cache;
    exports io.fluxgossip.spring.cloud;
    exports io.fluxgossip.spring.events;
    exports io.fluxgossip.spring.features;
    exports io.fluxgossip.spring.test;

    opens io.fluxgossip.spring;
    opens io.fluxgossip.spring.cache;
    opens io.fluxgossip.spring.cloud;
    opens io.fluxgossip.spring.events;
    opens io.fluxgossip.spring.features;
    opens io.fluxgossip.spring.test;
}
