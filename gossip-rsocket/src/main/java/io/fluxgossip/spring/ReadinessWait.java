package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.spring.settings.TopicBackedBean;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import reactor.core.Disposable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Delays the runners of an application, and so its acceptance of traffic, until its topic beans, each {@link
 * TopicBackedBean}, and the other open topics with state are ready. Only a test, or an application that waits for no
 * state, goes on with a warning if waiting does not help. {@link StartListener} calls it.
 */
final class ReadinessWait implements ApplicationListener<ContextClosedEvent> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Time without a member, or without a fetched entry, after which a start that needs no state goes on. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    static final String PROPERTY = "fluxgossip.wait-until-ready";

    private static final long CHECK_MILLIS = 100;

    private static final Duration PROGRESS_LINE_INTERVAL = Duration.ofSeconds(2);

    private final ConfigurableApplicationContext context;
    private final StateArrival state;
    private volatile boolean isClosing;

    ReadinessWait(ConfigurableApplicationContext context, StateArrival state) {
        this.context = context;
        this.state = state;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            isClosing = true;
        }
    }

    /**
     * Blocks the starting thread. Returns false if the application is being closed, so that its runners must not run.
     */
    boolean await() {
        List<TopicBackedBean> backed = CreatedBeans.of(TopicBackedBean.class, context.getBeanFactory());
        Set<String> topics = Stream.concat(
                        CreatedBeans.of(ReplicatedTopic.class, context.getBeanFactory()).stream()
                                .map(ReplicatedTopic::name),
                        backed.stream().map(TopicBackedBean::topicName))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        for (GossipNode node : CreatedBeans.of(GossipNode.class, context.getBeanFactory())) {
            if (node instanceof NodeInternals internals && !internals.isTimeStanding()) {
                Set<String> awaited = new HashSet<>(topics);
                awaited.addAll(internals.topicsWithState());
                new OfNode(node, internals, awaited).await();
            }
        }
        if (!isClosing) {
            state.release();
        }
        return !isClosing;
    }

    /** The wait for the topics of one node. */
    private final class OfNode {

        private final GossipNode node;
        private final NodeInternals internals;
        private final Set<String> topics;
        private final CountDownLatch ready = new CountDownLatch(1);

        /** The last answer of the node; null before the first. */
        private volatile NodeInternals.@Nullable Fetch fetch;

        private long fetchedEntries;
        private boolean hasMetMember;
        private long progressNanos = System.nanoTime();
        private long loggedNanos = System.nanoTime();

        OfNode(GossipNode node, NodeInternals internals, Set<String> topics) {
            this.node = node;
            this.internals = internals;
            this.topics = topics;
        }

        void await() {
            Disposable readiness = state.whenReady(internals, topics).subscribe(null, null, ready::countDown);
            try {
                while (!ready.await(CHECK_MILLIS, TimeUnit.MILLISECONDS) && !isClosing) {
                    if (state.isTestThatNeedsNoCluster() && internals.isWaitingForFailedSeeds()) {
                        LOG.info("{}: the test starts without its seeds; {}=true waits for them", node.id(), PROPERTY);
                        return;
                    }
                    internals.fetchOf(topics).onErrorComplete().subscribe(answer -> fetch = answer);
                    Optional<String> reason = check();
                    if (reason.isPresent()) {
                        LOG.warn(
                                "{}: the application starts although its topics are not ready, since {}",
                                node.id(),
                                reason.get());
                        return;
                    }
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            } finally {
                readiness.dispose();
            }
        }

        /** Records and logs the progress, and returns why the wait ends; empty if it goes on. */
        private Optional<String> check() {
            NodeInternals.Fetch current =
                    Objects.requireNonNullElse(fetch, new NodeInternals.Fetch(List.copyOf(topics), 0, List.of()));
            boolean mayGoOn = mayGoOnWithout(current.waiting());
            if (mayGoOn && !current.obstacles().isEmpty()) {
                return Optional.of(String.join("; ", current.obstacles()));
            }
            long now = System.nanoTime();
            boolean hasMembers = !node.currentMembers().isEmpty();
            if (current.entries() > fetchedEntries || (hasMembers && !hasMetMember)) {
                fetchedEntries = current.entries();
                hasMetMember |= hasMembers;
                progressNanos = now;
            }
            if (mayGoOn && now - progressNanos >= PATIENCE.toNanos()) {
                return Optional.of(describeStandstill(current, hasMembers));
            }
            // The longer nothing arrives, the rarer the lines. The node itself warns of the cause.
            if (now - loggedNanos >= Math.max(PROGRESS_LINE_INTERVAL.toNanos(), loggedNanos - progressNanos)) {
                loggedNanos = now;
                LOG.info(
                        "{}: the start waits for the topics {}: {}",
                        node.id(),
                        current.waiting(),
                        hasMembers ? fetchedEntries + " entries so far" : "no other member has been found yet");
            }
            return Optional.empty();
        }

        /** A build must not hang, and a rolling update loses nothing with events. */
        private boolean mayGoOnWithout(List<String> waiting) {
            return context.containsBean(TestContexts.MARK)
                    || Collections.disjoint(waiting, internals.topicsWithState());
        }

        private String describeStandstill(NodeInternals.Fetch current, boolean hasMembers) {
            List<String> reasons = node.currentHealth().reasons();
            return (hasMembers ? "nothing of " + current.waiting() + " has arrived" : "no other member has been found")
                    + " for " + PATIENCE.toSeconds() + " s"
                    + (reasons.isEmpty() ? "" : " (" + String.join("; ", reasons) + ")");
        }
    }
}
