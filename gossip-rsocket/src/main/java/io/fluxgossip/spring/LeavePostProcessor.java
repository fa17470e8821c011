package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.NodeInternals;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Lets a node leave before the context closes it, which is when all beans that use it have ended: they can write until
 * then. A node that the context does not close is left alone.
 */
final class LeavePostProcessor implements DestructionAwareBeanPostProcessor {

    private final ConfigurableListableBeanFactory beans;

    LeavePostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Only the nodes of this library are NodeInternals, and no mock is. */
    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof GossipNode && bean instanceof NodeInternals;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (requiresDestruction(bean) && isClosedByContext(name) && !((NodeInternals) bean).isTimeStanding()) {
            Mono<Void> left = ((GossipNode) bean).leave().onErrorComplete(); // The node logs what is lost.
            if (Schedulers.isInNonBlockingThread()) {
                // This thread may be the one for the timers of the node, which enforce the limit otherwise.
                left = left.timeout(NodeInternals.MAX_HANDOVER, Mono.empty(), Schedulers.boundedElastic());
            }
            // Unlike block(), this is allowed on any thread, as the closing of a context is.
            left.toFuture().join();
        }
    }

    /** Spring closes an AutoCloseable bean unless its definition names another method, or none by an empty name. */
    private boolean isClosedByContext(String name) {
        return beans.containsBeanDefinition(name)
                && !"".equals(beans.getMergedBeanDefinition(name).getDestroyMethodName());
    }
}
