package io.fluxgossip.spring;

import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.TopicSettings;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;

/**
 * Tells ahead-of-time compilation the types of the keys and values of topic beans, which JSON codecs read by
 * reflection.
 */
final class TopicHints implements BeanFactoryInitializationAotProcessor {

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        Set<Class<?>> types = new LinkedHashSet<>();
        String[] specs = beans.getBeanNamesForType(
                TopicSettings.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false);
        for (String spec : specs) {
            addArguments(beans.getMergedBeanDefinition(spec).getResolvableType(), types);
        }
        if (specs.length == 0) {
            return null;
        }
        return (generation, code) -> {
            ReflectionHints hints = generation.getRuntimeHints().reflection();
            new BindingReflectionHintsRegistrar().registerReflectionHints(hints, types.toArray(Type[]::new));
            hints.registerType(TopicOpener.class, MemberCategory.INVOKE_DECLARED_METHODS);
        };
    }

    /** Adds the type arguments at any depth, except for the library's own topics. Sealed types bring their subtypes. */
    private static void addArguments(ResolvableType type, Set<Class<?>> types) {
        for (ResolvableType argument : type.getGenerics()) {
            Class<?> raw = argument.resolve();
            if (raw != null && !ReplicatedTopic.class.isAssignableFrom(raw)) {
                addWithSubtypes(raw, types);
            }
            if (argument.getType() instanceof ParameterizedType) {
                addArguments(argument, types);
            }
        }
    }

    private static void addWithSubtypes(Class<?> type, Set<Class<?>> types) {
        if (types.add(type) && type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(subtype -> addWithSubtypes(subtype, types));
        }
    }
}
