package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.spring.settings.TopicBackedBean;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Signals that the topics with state of a starting application are ready, so that {@link StartingRequests} and {@link
 * StartingJobs} may use them. It does not depend on the starting thread, which may itself wait for a request or a job.
 */
final class StateArrival implements ApplicationListener<ContextClosedEvent> {

    /** Time between two calls of {@link TopicBackedBean#isUpToDate}. */
    private static final Duration BEAN_CHECK_PAUSE = Duration.ofMillis(5);

    private final ConfigurableApplicationContext context;
    private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    private final AtomicBoolean isAwaited = new AtomicBoolean();

    StateArrival(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            outcome.complete(false);
        }
    }

    /** Returns whether the state has arrived. The first call begins to wait for the topics that are open by then. */
    boolean hasArrived() {
        return outcome.getNow(false) || outcome().getNow(false);
    }

    /** Completes with true when the state has arrived, and with false if the application is closed before. */
    CompletableFuture<Boolean> outcome() {
        if (!outcome.isDone() && !isAwaited.getAndSet(true)) {
            Flux.fromIterable(CreatedBeans.of(GossipNode.class, context.getBeanFactory()))
                    .ofType(NodeInternals.class)
                    .filter(node ->
                            !node.isTimeStanding() && !node.topicsWithState().isEmpty())
                    .flatMap(node -> whenReady(node, node.topicsWithState()))
                    .subscribe(null, null, this::release);
        }
        return outcome.copy();
    }

    /** Lets requests and jobs run, also if the start goes on without the state. */
    void release() {
        outcome.complete(true);
    }

    /** Completes when those of these topics that are open are ready and shown by their beans, or one is closed. */
    Mono<Void> whenReady(NodeInternals node, Set<String> topics) {
        if (isTestThatNeedsNoCluster()) {
            node.giveUpFailedSeeds();
        }
        List<TopicBackedBean> backed = CreatedBeans.of(TopicBackedBean.class, context.getBeanFactory());
        Mono<Void> shown = Flux.defer(() -> Flux.fromIterable(node.openSpecs()))
                .map(TopicSpec::name)
                .filter(topics::contains)
                .flatMapIterable(topic -> backed.stream()
                        .filter(bean -> topic.equals(bean.topicName()))
                        .toList())
                .all(TopicBackedBean::isUpToDate)
                .filter(areUpToDate -> areUpToDate)
                .repeatWhenEmpty(checks -> checks.delayElements(BEAN_CHECK_PAUSE, Schedulers.boundedElastic()))
                .then();
        return node.whenReady(topics).then(shown).onErrorComplete();
    }

    /** Returns whether this is a test that has not asked to wait. Its seeds usually do not run during a build. */
    boolean isTestThatNeedsNoCluster() {
        return context.containsBean(TestContexts.MARK)
                && !context.getEnvironment().containsProperty(ReadinessWait.PROPERTY);
    }
}
