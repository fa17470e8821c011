package io.fluxgossip.spring;

import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.util.function.UnaryOperator;
import org.springframework.aot.generate.AccessControl;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/**
 * Defines a {@link Topic} bean for each {@link TopicSpec} bean, after all other beans are defined and before any is
 * created.
 *
 * <p>For the bean {@code flags} of type {@code TopicSpec<String, Flag>} it defines {@code flagsTopic} of type {@code
 * Topic<String, Flag>}, so that Spring can inject it by its type, or by name if several topics have the same types. A
 * bean of type {@code MergingSpec<CounterTopic<String>>} leads to a {@code CounterTopic<String>}, and one of type
 * {@code EventSpec<Order>} to an {@code EventTopic<Order>}.
 */
final class TopicRegistrar implements BeanDefinitionRegistryPostProcessor {

    private static final String SUFFIX = "Topic";

    private final ConfigurableListableBeanFactory beans;

    TopicRegistrar(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        define(
                registry,
                TopicSpec.class,
                "open",
                spec -> ResolvableType.forClassWithGenerics(Topic.class, spec.getGenerics()));
        define(registry, MergingSpec.class, "openMerging", spec -> spec.getGeneric(0));
        define(
                registry,
                EventSpec.class,
                "openEvents",
                spec -> ResolvableType.forClassWithGenerics(EventTopic.class, spec.getGenerics()));
    }

    private void define(
            BeanDefinitionRegistry registry, Class<?> kind, String opener, UnaryOperator<ResolvableType> typeOfTopic) {
        for (String spec : beans.getBeanNamesForType(kind, true, false)) {
            if (!registry.containsBeanDefinition(spec + SUFFIX)) {
                ResolvableType type =
                        beans.getMergedBeanDefinition(spec).getResolvableType().as(kind);
                registry.registerBeanDefinition(spec + SUFFIX, topicOf(spec, opener, typeOfTopic.apply(type)));
            }
        }
    }

    private static RootBeanDefinition topicOf(String spec, String opener, ResolvableType type) {
        RootBeanDefinition topic = new RootBeanDefinition();
        topic.setTargetType(type);
        if (!isPublic(type)) {
            // Generated code could not name the type, so this class defines the bean again at run time.
            topic.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
        }
        topic.setFactoryBeanName(GossipAutoConfiguration.OPENER);
        topic.setFactoryMethodName(opener);
        topic.getConstructorArgumentValues().addIndexedArgumentValue(0, spec);
        topic.getConstructorArgumentValues().addIndexedArgumentValue(1, new RuntimeBeanReference(spec));
        return topic;
    }

    private static boolean isPublic(ResolvableType type) {
        return AccessControl.forResolvableType(type).isPublic();
    }
}
