package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.Mode;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that ends without closing its node loses no completed write. */
@Tag("slow")
class ProcessEndTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int WRITES = 20_000;

    /** No write is pushed, so only the end of the process sends them. */
    private static final TopicSpec<String, String> ORDERS =
            TopicSpec.of("orders", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofHours(1)));

    /** Joins the node at the given address, writes, and returns. */
    public static void main(String[] arguments) {
        Topic<String, String> orders = RSocketGossip.cluster("shop")
                .name("job")
                .seeds(Seeds.fixed(arguments[0]))
                .startNow(LIMIT)
                .topic(ORDERS);
        orders.ready().block(LIMIT);
        for (int i = 0; i < WRITES; i++) {
            orders.put("order-" + i, "paid").block(LIMIT);
        }
    }

    @Test
    void writesOfAJobThatReturnsFromMainAreSent() throws IOException, InterruptedException {
        GossipNode service = RSocketGossip.cluster("shop").name("service").startNow(LIMIT);
        Topic<String, String> orders = service.topic(ORDERS);
        Process job = ChildJvm.of(
                        ProcessEndTest.class,
                        List.of("-XX:TieredStopAtLevel=1"),
                        service.address().toString())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
        try {
            assertThat(job.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(orders.size()).isEqualTo(WRITES);
        } finally {
            job.destroyForcibly();
            service.dispose();
        }
    }
}
