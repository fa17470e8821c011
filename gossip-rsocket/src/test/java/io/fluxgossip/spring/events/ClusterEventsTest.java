package io.fluxgossip.spring.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.TestTransactions.ReactiveTransactions;
import io.fluxgossip.spring.TestTransactions.Transactions;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.transaction.reactive.TransactionalEventPublisher;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Application events of a marked type reach the listeners of all instances, once. */
class ClusterEventsTest {

    /** An event for all instances. */
    @ClusterEvent
    record OrderPlaced(String order) {}

    /** An event without a topic. */
    @ClusterEvent
    record OrderLost(String order) {}

    /** One instance of a shop. */
    @Configuration(proxyBeanMethods = false)
    static class Shop {

        final List<String> received = new ArrayList<>();

        @Bean
        EventSpec<OrderPlaced> orders() {
            return TopicSpec.events("orders", Codec.json(OrderPlaced.class));
        }

        @EventListener
        void placed(OrderPlaced event) {
            if (event.order().equals("fatal")) {
                throw new NoClassDefFoundError("a class of the listener");
            }
            received.add(event.order());
        }

        @Bean
        EventSpec<Classic> classics() {
            return TopicSpec.events("classics", Codec.json(Classic.class));
        }

        @Bean
        EventSpec<Urgent> urgentOnes() {
            return TopicSpec.events("urgent", Codec.json(Urgent.class));
        }

        @EventListener
        void classic(Classic event) {
            received.add(event.getClass().getSimpleName());
        }

        @EventListener
        void missed(Event.Missed<OrderPlaced> missed) {
            received.add("missed " + missed.count());
        }
    }

    private static ApplicationContextRunner instance(GossipNode node) {
        return Applications.bare()
                .withConfiguration(AutoConfigurations.of(ClusterEventAutoConfiguration.class))
                .withBean(GossipNode.class, () -> node, bean -> bean.setDestroyMethodName(""))
                .withUserConfiguration(Shop.class);
    }

    private static void withTwoInstances(
            SimulatedCluster cluster, BiConsumer<ApplicationContext, ApplicationContext> test) {
        instance(cluster.node("n1"))
                .run(one -> instance(cluster.node("n2")).run(other -> {
                    cluster.advance(Duration.ofSeconds(2));
                    test.accept(one, other);
                }));
    }

    private static List<String> received(ApplicationContext instance) {
        return instance.getBean(Shop.class).received;
    }

    @Test
    void anEventReachesTheListenersOfEachInstanceOnce() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            withTwoInstances(cluster, (one, other) -> {
                one.publishEvent(new OrderPlaced("a"));
                other.publishEvent(new OrderPlaced("b"));
                cluster.advance(Duration.ofSeconds(5));
                assertThat(received(one)).containsExactlyInAnyOrder("a", "b");
                assertThat(received(other)).containsExactlyInAnyOrder("a", "b");
                assertThat(one.getBean("ordersTopic", EventTopic.class).size()).isEqualTo(2);
            });
        }
    }

    @Test
    void anEventOfATransactionIsSentWhenThatHasBeenCommitted() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            withTwoInstances(cluster, (one, other) -> {
                TransactionSynchronizationManager.initSynchronization();
                TransactionSynchronizationManager.setActualTransactionActive(true);
                one.publishEvent(new OrderPlaced("a"));
                cluster.advance(Duration.ofSeconds(5));
                assertThat(received(other)).isEmpty();
                TransactionSynchronizationUtils.triggerAfterCommit();
                TransactionSynchronizationUtils.triggerAfterCompletion(TransactionSynchronization.STATUS_COMMITTED);
                TransactionSynchronizationManager.clear();
                cluster.advance(Duration.ofSeconds(5));
                assertThat(received(other)).containsExactly("a");
            });
        }
    }

    @Test
    void anErrorOfAListenerDoesNotEndTheEvents() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            withTwoInstances(cluster, (one, other) -> {
                EventTopic<OrderPlaced> orders = cluster.node("n1").topic(new Shop().orders());
                orders.publish(new OrderPlaced("fatal"))
                        .then(orders.publish(new OrderPlaced("a")))
                        .subscribe();
                cluster.advance(Duration.ofSeconds(5));
                assertThat(received(other)).containsExactly("a");
            });
        }
    }

    @Test
    void aMarkedTypeWithoutATopicIsReported() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            instance(cluster.node("n1"))
                    .run(shop -> assertThatThrownBy(() -> shop.publishEvent(new OrderLost("a")))
                            .hasMessageContaining("there is no EventSpec bean for")
                            .hasMessageContaining("OrderLost"));
        }
    }

    /** An event that has no bean of a spec. */
    @ClusterEvent
    static final class WithoutTopic extends ApplicationEvent {
        WithoutTopic() {
            super("shop");
        }
    }

    @Test
    void aMarkedApplicationEventWithoutATopicIsReported() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            instance(cluster.node("n1"))
                    .run(shop -> assertThatThrownBy(() -> shop.publishEvent(new WithoutTopic()))
                            .hasMessageContaining("there is no EventSpec bean for")
                            .hasMessageContaining("WithoutTopic"));
        }
    }

    /** An event that extends {@code ApplicationEvent}. */
    @ClusterEvent
    @JsonIgnoreProperties({"source", "timestamp"})
    static class Classic extends ApplicationEvent {
        Classic() {
            super("shop");
        }
    }

    /** A subclass with a topic of its own. */
    static final class Urgent extends Classic {}

    private static void assertOtherReceives(
            List<String> expected, BiConsumer<SimulatedCluster, ApplicationContext> publishing) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            withTwoInstances(cluster, (one, other) -> {
                publishing.accept(cluster, one);
                cluster.advance(Duration.ofSeconds(20));
                assertThat(received(other)).containsExactlyInAnyOrderElementsOf(expected);
            });
        }
    }

    @Test
    void subclassesOfApplicationEventArriveOnceWithTheirOwnType() {
        assertOtherReceives(List.of("Classic", "Urgent"), (cluster, one) -> {
            one.publishEvent(new Classic());
            one.publishEvent(new Urgent());
        });
    }

    @Test
    void afterCommitEventIsSentAndRolledBackEventIsNotEvenWithExecutor() {
        assertOtherReceives(List.of("late"), (cluster, one) -> {
            TransactionTemplate transactions = new TransactionTemplate(new Transactions());
            List<Runnable> elsewhere = new ArrayList<>();
            one.getBean(SimpleApplicationEventMulticaster.class).setTaskExecutor(elsewhere::add);
            transactions.executeWithoutResult(status ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            one.publishEvent(new OrderPlaced("late"));
                        }
                    }));
            transactions.executeWithoutResult(status -> {
                one.publishEvent(new OrderPlaced("rolled back"));
                status.setRollbackOnly();
            });
            elsewhere.forEach(Runnable::run);
        });
    }

    @Test
    void anEventOfAReactiveTransactionIsSentOnlyIfThatIsCommitted() {
        assertOtherReceives(List.of("committed"), (cluster, one) -> {
            TransactionalOperator transactions = TransactionalOperator.create(new ReactiveTransactions());
            TransactionalEventPublisher events = new TransactionalEventPublisher(one);
            transactions
                    .transactional(events.publishEvent(new OrderPlaced("committed")))
                    .block(Applications.LIMIT);
            transactions
                    .transactional(events.publishEvent(new OrderPlaced("rolled back"))
                            .then(Mono.error(new IllegalStateException())))
                    .onErrorComplete()
                    .block(Applications.LIMIT);
        });
    }

    @Test
    void listenersReceiveTheNumberOfMissedEventsOfTheirType() {
        assertOtherReceives(List.of("missed 1"), (cluster, one) -> {
            cluster.partition("n1");
            one.publishEvent(new OrderPlaced("a"));
            one.publishEvent(new Classic());
            cluster.advance(Duration.ofMinutes(1));
            cluster.heal();
        });
    }

    /** Publishes while the context is being created. */
    record Early(ApplicationEventPublisher events) {
        Early {
            events.publishEvent(new OrderPlaced("early"));
        }
    }

    @Test
    void anEventDuringTheCreationOfABeanIsSent() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            instance(cluster.node("n2"))
                    .run(other -> instance(cluster.node("n1"))
                            .withBean(Early.class)
                            .run(one -> {
                                cluster.advance(Duration.ofSeconds(5));
                                assertThat(received(other)).containsExactly("early");
                            }));
        }
    }
}
