package io.fluxgossip.spring;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.time.Duration;
import java.util.Objects;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.server.reactive.context.AnnotationConfigReactiveWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.client.ReactorResourceFactory;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.LoopResources;

/** Small Spring Boot applications for tests, and methods to access their nodes. */
public final class Applications {

    public static final Duration LIMIT = Duration.ofSeconds(60);

    private Applications() {}

    /** Returns an application without a topic. */
    public static ApplicationContextRunner bare() {
        return unnamed().withPropertyValues("fluxgossip.name=shop-1");
    }

    private static ApplicationContextRunner unnamed() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, GossipAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop");
    }

    /** Returns an application with one topic and a random node name. */
    static ApplicationContextRunner nameless() {
        return unnamed().withUserConfiguration(Flags.class);
    }

    /** Returns an application with one topic. */
    public static ApplicationContextRunner shop() {
        return bare().withUserConfiguration(Flags.class);
    }

    /** Returns an application with one topic and all auto-configurations on the class path. */
    public static ApplicationContextRunner autoConfigured() {
        return new ApplicationContextRunner()
                .withUserConfiguration(Everything.class, Flags.class)
                .withPropertyValues("spring.application.name=shop", "fluxgossip.name=shop-1");
    }

    /** Returns a web application with these configurations and all auto-configurations on the class path. */
    public static ReactiveWebApplicationContextRunner web(Class<?>... configurations) {
        return new ReactiveWebApplicationContextRunner(AnnotationConfigReactiveWebServerApplicationContext::new)
                .withUserConfiguration(Everything.class)
                .withUserConfiguration(configurations)
                .withPropertyValues(
                        "spring.application.name=shop",
                        "fluxgossip.name=shop-1",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "spring.reactor.netty.shutdown-quiet-period=0s"); // skips Netty's quiet period of 2 s
    }

    /** The topic of {@link Flags} as the application injects it. */
    public static Topic<String, String> flags(ApplicationContext context) {
        return context.getBeanProvider(new ParameterizedTypeReference<Topic<String, String>>() {})
                .getObject();
    }

    /**
     * Event loops for HTTP clients. A stopping application closes the shared ones, even while a client is still
     * reading.
     */
    private static final LoopResources CLIENTS = LoopResources.create("client", 1, /* daemon= */ true);

    /** Returns a client for the web server of this application. */
    public static HttpClient client(ApplicationContext context) {
        WebServer server = ((WebServerApplicationContext) context).getWebServer();
        return HttpClient.create()
                .runOn(CLIENTS)
                .baseUrl("http://127.0.0.1:" + Objects.requireNonNull(server).getPort());
    }

    /** Enables auto-configuration, as a user's application does. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    public static class Everything {}

    /** Event loops for one application. Closing it would otherwise stop the web servers of the others. */
    @Configuration(proxyBeanMethods = false)
    public static class OwnEventLoops {

        @Bean
        ReactorResourceFactory loops() {
            ReactorResourceFactory own = new ReactorResourceFactory();
            own.setUseGlobalResources(false);
            own.setShutdownQuietPeriod(Duration.ZERO);
            return own;
        }
    }

    /** One topic. */
    @Configuration(proxyBeanMethods = false)
    public static class Flags {

        public static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

        @Bean
        TopicSpec<String, String> flags() {
            return FLAGS;
        }
    }

    /** Waits until {@code other} has joined, as seen by {@code node}. */
    public static MemberEvent.Joined awaitMet(GossipNode node, GossipNode other) {
        return Objects.requireNonNull(node.members()
                .ofType(MemberEvent.Joined.class)
                .filter(joined -> joined.member().id().equals(other.id()))
                .blockFirst(LIMIT));
    }
}
