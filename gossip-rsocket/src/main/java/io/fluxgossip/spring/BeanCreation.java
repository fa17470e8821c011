package io.fluxgossip.spring;

import io.fluxgossip.node.NodeInternals;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Marks the nodes of a context as starting while the context creates its beans. A strict node then checks all topic
 * beans, also if an earlier bean has waited for {@code ready()}.
 */
final class BeanCreation implements BeanPostProcessor, SmartInitializingSingleton {

    private final List<NodeInternals> nodes = new ArrayList<>();
    private boolean hasEnded;

    @Override
    public synchronized Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof NodeInternals node && !hasEnded) {
            node.setStarting(true);
            nodes.add(node);
        }
        return bean;
    }

    @Override
    public synchronized void afterSingletonsInstantiated() {
        hasEnded = true;
        nodes.forEach(node -> node.setStarting(false));
    }
}
