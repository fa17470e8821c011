package io.fluxgossip.architecture;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The tests run with BlockHound, although Maven's own JVM does not. */
class BlockHoundTest {

    @Test
    void aBlockingCallOnANonBlockingThreadFails() {
        Mono<?> blocking = Mono.fromRunnable(() -> LockSupport.parkNanos(1)).subscribeOn(Schedulers.parallel());
        assertThatThrownBy(() -> blocking.block(ofSeconds(30))).hasMessageContaining("Blocking call");
    }
}
