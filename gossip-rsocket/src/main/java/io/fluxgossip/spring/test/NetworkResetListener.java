package io.fluxgossip.spring.test;

import io.fluxgossip.testing.SimulatedCluster;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.util.ClassUtils;

/** Heals the network before each class with {@link GossipTest}, since an earlier one may have used the same cluster. */
final class NetworkResetListener implements TestExecutionListener {

    @Override
    public void beforeTestClass(TestContext test) {
        Class<?> type = test.getTestClass();
        if (TestContextAnnotationUtils.hasAnnotation(type, GossipTest.class)
                && !ClassUtils.isInnerClass(type)
                && test.hasApplicationContext()) {
            test.getApplicationContext().getBeanProvider(SimulatedCluster.class).ifUnique(SimulatedCluster::heal);
        }
    }
}
