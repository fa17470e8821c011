package io.fluxgossip.streams;

import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.SlowPublisherVerification;
import io.fluxgossip.fixtures.TestNodes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.annotations.Test;
import reactor.core.scheduler.Schedulers;

/** Checks {@link Topic#changes()} against the rules of Reactive Streams. */
@Test(groups = "slow")
public class ChangesTckTest extends SlowPublisherVerification<Change<String, String>> {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    public ChangesTckTest() {
        super(new TestEnvironment(1_000, 50), 300);
    }

    /** Returns the changes of a topic on a closed node: its entries, the {@code CaughtUp} marker, and completion. */
    @Override
    public Publisher<Change<String, String>> createPublisher(long elements) {
        GossipNode node = TestNodes.start(Schedulers.boundedElastic());
        Topic<String, String> topic = node.topic(TestNodes.SPEC);
        for (long i = 1; i < elements; i++) {
            topic.put("k" + i, "v").block(LIMIT);
        }
        node.dispose();
        return elements == 0 ? topic.changes().skip(1) : topic.changes();
    }

    @Override
    public @Nullable Publisher<Change<String, String>> createFailedPublisher() {
        return null;
    }

    @Override
    public long maxElementsFromPublisher() {
        return 1_000;
    }
}
