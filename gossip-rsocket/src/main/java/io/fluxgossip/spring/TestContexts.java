package io.fluxgossip.spring;

import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Marks the contexts of Spring's test framework. It keeps several of them running, and only the first can have the port
 * and the file of the application.
 */
final class TestContexts implements ContextCustomizerFactory {

    /** The name of a bean that only such contexts have. */
    static final String MARK = "gossipTestContext";

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return new Marking();
    }

    /** A record, so that it does not keep tests from sharing a context. */
    private record Marking() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration test) {
            context.getBeanFactory().registerSingleton(MARK, this);
        }
    }
}
