package io.fluxgossip.spring.test;

import io.fluxgossip.testing.SimulatedCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AliasFor;

/**
 * Tests an application like {@link SpringBootTest}, with a {@link SimulatedCluster} of three nodes. The node of the
 * application is the first one, and the others have its topics open. The cluster is a bean, so a test can write on the
 * other nodes, disturb the network and advance time:
 *
 * <pre>{@code
 * @GossipTest
 * class CheckoutTest {
 *     @Test
 *     void aFlagOfAnotherInstanceCounts(@Autowired SimulatedCluster cluster, @Autowired Checkout checkout) {
 *         cluster.node("n2").topic(FLAGS).put("free-shipping", "on").block();
 *         cluster.runUntilConverged();
 *         assertThat(checkout.shipping()).isZero();
 *     }
 * }
 * }</pre>
 *
 * <p>Time runs while the application starts, and then advances only when the test says so. A test that waits for the
 * cluster or for an HTTP response sets {@link #runningTime}, or calls {@link SimulatedCluster#runByItself} first. Tests
 * that share a context share its cluster, so time goes on running in later tests unless the result of that call is
 * disposed. Each class begins with a healed network.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@SpringBootTest
@Import(SimulatedNode.class)
public @interface GossipTest {

    /** Whether the time of the cluster goes by as on a clock. */
    boolean runningTime() default false;

    /** As in {@link SpringBootTest#properties}. */
    @AliasFor(annotation = SpringBootTest.class)
    String[] properties() default {};

    /** As in {@link SpringBootTest#classes}. */
    @AliasFor(annotation = SpringBootTest.class)
    Class<?>[] classes() default {};

    /** As in {@link SpringBootTest#webEnvironment}. */
    @AliasFor(annotation = SpringBootTest.class)
    WebEnvironment webEnvironment() default WebEnvironment.MOCK;
}
