package io.fluxgossip.spring;

import java.util.Arrays;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Finds beans without creating the lazy ones, as {@code getBeansOfType} would. */
final class CreatedBeans {

    private CreatedBeans() {}

    static <T> List<T> of(Class<T> type, ConfigurableListableBeanFactory beans) {
        return Arrays.stream(
                        beans.getBeanNamesForType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false))
                .filter(beans::containsSingleton)
                .map(beans::getBean)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
