package io.fluxgossip.writes;

import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.SlowPublisherVerification;
import io.fluxgossip.fixtures.TestNodes;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.annotations.AfterClass;
import org.testng.annotations.Test;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Checks {@code track} against the rules of Reactive Streams. */
@Test(groups = "slow")
public class TrackTckTest extends SlowPublisherVerification<Long> {

    private final Queue<GossipNode> nodes = new ConcurrentLinkedQueue<>();

    public TrackTckTest() {
        super(new TestEnvironment(3_000, 50, 50), 1_000);
    }

    private Flux<Long> track(String value, long elements) {
        GossipNode node = TestNodes.start(Schedulers.boundedElastic());
        nodes.add(node);
        return node.topic(TestNodes.SPEC.maxEntryBytes(100))
                .track(
                        "k",
                        value,
                        Duration.ZERO,
                        Flux.fromStream(() -> LongStream.range(0, elements).boxed()));
    }

    @Override
    public Publisher<Long> createPublisher(long elements) {
        return track("v", elements);
    }

    @Override
    public Publisher<Long> createFailedPublisher() {
        return track("v".repeat(101), 1);
    }

    @AfterClass
    public void closeNodes() {
        nodes.forEach(GossipNode::dispose);
    }
}
