package io.fluxgossip.spring.test;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Marks the contexts of tests with {@link GossipTest#runningTime}. */
final class RunningTime implements ContextCustomizerFactory {

    /** The name of a bean that only such contexts have. */
    static final String MARK = "gossipRunningTime";

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        GossipTest annotation = TestContextAnnotationUtils.findMergedAnnotation(test, GossipTest.class);
        return annotation != null && annotation.runningTime() ? new Marking() : null;
    }

    /** A record, so that tests with the same settings share a context. */
    private record Marking() implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration test) {
            context.getBeanFactory().registerSingleton(MARK, this);
        }
    }
}
