package io.fluxgossip.rsocket;

import io.netty.util.ResourceLeakDetector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** A test class under load. Tracking every buffer would cost more than the load, so one in 128 is sampled. */
interface SampledLeaks {

    @BeforeAll
    static void watchSomeBuffers() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.ADVANCED);
    }

    @AfterAll
    static void watchAllBuffers() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }
}
