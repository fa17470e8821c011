package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.web.reactive.function.server.RouterFunctions.route;
import static org.springframework.web.reactive.function.server.ServerResponse.ok;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.rsocket.RSocketGossip;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A web server with a node ends its streams, answers its requests, and leaves the cluster, in this order. */
class ShutdownTest {

    private static final int STREAMS = 10;

    /** The events of a shutdown, in their order. */
    record Milestones(List<String> reached) {}

    /** Routes that stream changes, and that write once the test gives a signal. */
    @Configuration(proxyBeanMethods = false)
    static class Routes {

        @Bean
        Sinks.Empty<Void> signal() {
            return Sinks.empty();
        }

        @Bean
        Milestones milestones() {
            return new Milestones(new CopyOnWriteArrayList<>());
        }

        /** Runs when the server has stopped waiting, because all requests have ended or because its time is up. */
        @Bean
        ShutdownStep afterGracePeriod(Milestones milestones) {
            return new ShutdownStep(
                    WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE - 1,
                    () -> Mono.fromRunnable(() -> milestones.reached().add("grace period ended")));
        }

        @Bean
        RouterFunction<ServerResponse> routes(Topic<String, String> flags, Sinks.Empty<Void> signal) {
            Mono<String> write =
                    signal.asMono().then(flags.put("late", "written")).map(version -> "answered");
            return route().GET("/changes", request -> stream(flags.changes().map(Object::toString)))
                    .GET("/write", request -> stream(Flux.just("begun").concatWith(write)))
                    .build();
        }

        private static Mono<ServerResponse> stream(Flux<String> lines) {
            return ok().contentType(MediaType.TEXT_EVENT_STREAM).body(lines, String.class);
        }
    }

    /** Returns the response, which is requested at the first subscription and then cached. */
    private static Flux<String> get(ApplicationContext context, String path) {
        return Applications.client(context)
                .get()
                .uri(path)
                .responseContent()
                .asString()
                .cache();
    }

    @Test
    void tenOpenStreamsDoNotHoldUpTheShutdownAndAWriteUnderWayIsAnswered() {
        Applications.web(Applications.Flags.class, Routes.class)
                .run(context -> shutDown(context.getSourceApplicationContext()));
    }

    private static void shutDown(ConfigurableApplicationContext context) {
        GossipNode node = context.getBean(GossipNode.class);
        GossipNode peer =
                RSocketGossip.cluster("shop").seeds(Seeds.fixed(node.address())).startNow(Applications.LIMIT);
        Topic<String, String> there = peer.topic(Applications.Flags.FLAGS);
        Applications.awaitMet(peer, node);
        Applications.awaitMet(node, peer);
        List<Flux<String>> streams =
                Stream.generate(() -> get(context, "/changes")).limit(STREAMS).toList();
        Flux<String> write = get(context, "/write");
        assertThat(streams)
                .allSatisfy(stream ->
                        assertThat(stream.blockFirst(Applications.LIMIT)).contains("CaughtUp"));
        assertThat(write.blockFirst(Applications.LIMIT)).contains("begun");
        Sinks.Empty<?> signal = context.getBean(Sinks.Empty.class);
        List<String> milestones = context.getBean(Milestones.class).reached();
        // The write waits for the end of the streams, and the server waits for the write.
        Flux.merge(streams)
                .doOnComplete(() -> milestones.add("streams ended"))
                .then()
                .subscribe(null, null, () -> signal.tryEmitEmpty().orThrow());

        context.close();

        assertThat(milestones).containsExactly("streams ended", "grace period ended");
        assertThat(write.blockLast(Applications.LIMIT)).contains("answered");
        assertThat(there.get("late")).isEqualTo("written");
        assertThat(peer.currentMembers()).isEmpty();
        peer.dispose();
    }

    /** A bean that writes when it is destroyed. */
    record LastWrite(Topic<String, String> flags) implements DisposableBean {
        @Override
        public void destroy() {
            flags.put("last", "written").block(Applications.LIMIT);
        }
    }

    /** Adds a bean that uses the node until the bean is destroyed. */
    @Configuration(proxyBeanMethods = false)
    static class LastWriteConfiguration {
        @Bean
        LastWrite lastWrite(Topic<String, String> flags) {
            return new LastWrite(flags);
        }
    }

    @Test
    void writeDuringBeanDestructionIsHandedOver() {
        Applications.shop().withUserConfiguration(LastWriteConfiguration.class).run(context -> {
            GossipNode node = context.getBean(GossipNode.class);
            GossipNode peer = RSocketGossip.cluster("shop")
                    .seeds(Seeds.fixed(node.address()))
                    .startNow(Applications.LIMIT);
            Topic<String, String> there = peer.topic(Applications.Flags.FLAGS);
            Applications.awaitMet(peer, node);
            Applications.awaitMet(node, peer);
            context.close();
            assertThat(there.get("last")).isEqualTo("written");
            peer.dispose();
        });
    }
}
