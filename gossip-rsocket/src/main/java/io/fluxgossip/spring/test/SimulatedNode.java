package io.fluxgossip.spring.test;

import io.fluxgossip.GossipNode;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;

/** Replaces the node of the application by one on a virtual network. */
@Configuration(proxyBeanMethods = false)
class SimulatedNode {

    private static final int NODES = 3;

    /** The seed is fixed, so that the runs of a test are alike. */
    private static final long SEED = 1;

    @Bean
    SimulatedCluster simulatedCluster() {
        MemoryStorage storage = new MemoryStorage(SEED);
        return SimulatedCluster.of(NODES, SEED, node -> node.storage(storage));
    }

    @Bean
    StartingTime gossipStartingTime(SimulatedCluster cluster, BeanFactory beans) {
        return new StartingTime(cluster, beans.containsBean(RunningTime.MARK));
    }

    /** Logs a hint for callers that wait without progress. */
    @Bean
    PausedTimeWarning gossipStandingTime(SimulatedCluster cluster) {
        return new PausedTimeWarning(cluster);
    }

    /** Returns the node of the application. It has no destroy method, since the cluster closes it. */
    @Bean(destroyMethod = "")
    @DependsOn("gossipStartingTime")
    GossipNode gossipNode(SimulatedCluster cluster) {
        return cluster.node("n1");
    }
}
