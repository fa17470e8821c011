package io.fluxgossip.storm;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.SplittableRandom;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** Makes calls with random arguments on one node. */
record Caller(NodeRun self, SplittableRandom random, LifecycleChecks checks) {

    GossipNode node() {
        return self.node();
    }

    Topic<String, String> topic() {
        return self.topic();
    }

    /** A second topic, which may be closed and opened again. */
    Mono<Topic<String, String>> side() {
        return Mono.fromSupplier(() -> node().topic(self.side()));
    }

    /** Writes a new key that is never written again. */
    Publisher<Version> put() {
        String key = checks.newWrite();
        return topic().put(key, value()).doOnNext(version -> checks.written(self, key, version));
    }

    /** Changes a leased value, if there is one. */
    Publisher<Version> prolong() {
        return topic().update(leased(), value -> value == null ? null : value + "+");
    }

    /** Leaves, and does so once more after a failure. With {@code retry}, an early cancellation would prevent both. */
    Mono<Void> leaveAndRetry() {
        Mono<Void> leave = checks.left(self, node().leave());
        return leave.doOnError(_ -> leave.onErrorComplete().subscribe());
    }

    String value() {
        return self.name() + random.nextInt(1_000);
    }

    String leased() {
        return LifecycleChecks.LEASED + random.nextInt(5);
    }

    String defaultKey() {
        return LifecycleChecks.DEFAULT + random.nextInt(10);
    }

    /** Returns a recent write of any node. */
    LifecycleChecks.Written written() {
        return checks.someWrite(random);
    }

    Version version() {
        return written().version();
    }

    Duration timeout() {
        return Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(1, 500) : random.nextInt(1_000, 20_000));
    }

    Mode mode() {
        Duration interval = Duration.ofMillis(random.nextInt(50, 500));
        return random.nextBoolean() ? Mode.async(interval) : Mode.sync().repairEvery(interval);
    }
}
