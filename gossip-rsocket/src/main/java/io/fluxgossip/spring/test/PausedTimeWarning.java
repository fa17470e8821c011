package io.fluxgossip.spring.test;

import io.fluxgossip.GossipNode;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import org.springframework.beans.factory.DisposableBean;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Logs a hint if the time of a simulated cluster does not advance for a long time. */
final class PausedTimeWarning implements DisposableBean {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final Duration HINT_AFTER = Duration.ofSeconds(10);

    private final Disposable watching;

    PausedTimeWarning(SimulatedCluster cluster) {
        watching = Flux.interval(HINT_AFTER)
                .onBackpressureDrop()
                .map(tick -> cluster.time())
                .buffer(2, 1)
                .filter(times -> times.size() == 2 && times.get(0).equals(times.get(1)))
                .next()
                .subscribe(still -> LOG.warn(
                        "the time of the simulated cluster has not advanced for {}. A call that waits for the cluster,"
                                + " such as ready().block(), needs @GossipTest(runningTime = true) or"
                                + " SimulatedCluster.runByItself()",
                        HINT_AFTER));
    }

    @Override
    public void destroy() {
        watching.dispose();
    }
}
