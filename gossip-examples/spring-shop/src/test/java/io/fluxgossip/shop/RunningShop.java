package io.fluxgossip.shop;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** An instance of the shop on free ports. */
record RunningShop(ConfigurableApplicationContext context) implements AutoCloseable {

    static final Duration LIMIT = Duration.ofSeconds(60);

    /** @param seeds empty for the first instance */
    static RunningShop start(String seeds) {
        return new RunningShop(SpringApplication.run(
                ShopApplication.class,
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--spring.reactor.netty.shutdown-quiet-period=0s",
                "--fluxgossip.seeds=" + seeds));
    }

    int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    GossipNode node() {
        return context.getBean(GossipNode.class);
    }

    Topic<String, Integer> ratings() {
        return node().topic(new ShopApplication().ratings());
    }

    @Override
    public void close() {
        context.close();
    }
}
