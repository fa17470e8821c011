package io.fluxgossip.spring.test;

import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Lets the time of the cluster run until the application has started, since its beans and runners may wait for the
 * cluster. The other nodes stand for other instances, so they open each topic of the application meanwhile.
 */
final class StartingTime implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

    private static final Duration OPENING_INTERVAL = Duration.ofMillis(50);

    private final SimulatedCluster cluster;
    private final boolean keepsRunning;
    private final Disposable clock;
    private final Disposable opening;

    StartingTime(SimulatedCluster cluster, boolean keepsRunning) {
        this.cluster = cluster;
        this.keepsRunning = keepsRunning;
        this.opening =
                Mono.delay(OPENING_INTERVAL, cluster.scheduler()).repeat().subscribe(due -> cluster.openTopicsOf("n1"));
        this.clock = cluster.runByItself();
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC && !opening.isDisposed()) {
            clock.dispose();
            opening.dispose();
            cluster.openTopicsOf("n1");
            if (keepsRunning) {
                cluster.runByItself();
            }
        }
    }
}
