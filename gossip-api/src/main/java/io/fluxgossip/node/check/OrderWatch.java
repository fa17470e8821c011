package io.fluxgossip.node.check;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.store.StagedSegments;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Reports what weakens the steps of a node's topics: a step that does not arrive, and a connected holder of an ordered
 * topic that lacks the option. Runs in the loop.
 */
public final class OrderWatch {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);
    private static final long CHECK_MILLIS = 1_000;

    /** Time after which the wait for a step is a reason of health. */
    private static final long LONG_WAIT_MILLIS = 10_000;

    private static final class Watched implements LongSupplier {
        /** The holders whose option is known. */
        final Set<NodeId> asked = new HashSet<>();

        final boolean isOrdered;
        volatile long waitMillis;

        /** Whether segments were waiting at the last check, so that a report may have to be withdrawn. */
        boolean hasWaited;

        Watched(boolean isOrdered) {
            this.isOrdered = isOrdered;
        }

        @Override
        public long getAsLong() {
            return waitMillis;
        }
    }

    private final Loop loop;
    private final GossipCore core;
    private final HealthMonitor health;
    private final Members members;
    private final TopicSurvey survey;
    private final Predicate<NodeId> isConnected;
    private final Map<String, Watched> topics = new TreeMap<>();
    private long nextCheckMillis;
    private boolean isAsking;

    public OrderWatch(
            Loop loop,
            GossipCore core,
            HealthMonitor health,
            Members members,
            TopicSurvey survey,
            Predicate<NodeId> isConnected) {
        this.loop = loop;
        this.core = core;
        this.health = health;
        this.members = members;
        this.survey = survey;
        this.isConnected = isConnected;
    }

    /** Returns how long the topic has waited for a step, in milliseconds; any thread may ask. */
    public LongSupplier onOpened(String topic, boolean isOrdered) {
        Watched watched = new Watched(isOrdered);
        topics.put(topic, watched);
        return watched; // A gauge keeps no object alive, so it must be one that this class holds.
    }

    public void onClosed(String topic) {
        if (topics.remove(topic) != null) {
            health.setRemark(subjectOf(topic), null);
        }
    }

    private static String subjectOf(String topic) {
        return "step of " + topic;
    }

    public void check(long nowMillis) {
        if (nowMillis >= nextCheckMillis) {
            nextCheckMillis = nowMillis + CHECK_MILLIS;
            topics.forEach((topic, watched) -> {
                reportWait(topic, watched, nowMillis);
                if (watched.isOrdered) {
                    askNextHolder(topic, watched);
                }
            });
        }
    }

    private void reportWait(String topic, Watched watched, long nowMillis) {
        StagedSegments staged = core.replica(topic).staged();
        if (staged.isEmpty() && !watched.hasWaited) {
            return;
        }
        watched.hasWaited = !staged.isEmpty();
        staged.dropIdle();
        Optional<StagedSegments.Wait> longest = staged.longestWait();
        watched.waitMillis = longest.map(wait -> nowMillis - wait.sinceMillis()).orElse(0L);
        health.setRemark(
                subjectOf(topic),
                longest.filter(_ -> watched.waitMillis >= LONG_WAIT_MILLIS)
                        .map(wait -> "topic '" + topic + "' shows an older state, since the rest of a step of "
                                + wait.origin().name() + " has not arrived")
                        .orElse(null));
    }

    private void askNextHolder(String topic, Watched watched) {
        List<NodeId> holders = core.holders(topic);
        watched.asked.retainAll(Set.copyOf(holders));
        Optional<Member> next = holders.stream()
                .filter(holder -> !isAsking && !watched.asked.contains(holder) && isConnected.test(holder))
                .findFirst()
                .flatMap(holder -> members.present().stream()
                        .filter(member -> member.id().equals(holder))
                        .findFirst());
        next.ifPresent(holder -> {
            isAsking = true;
            survey.ask(holder)
                    .subscribe(answer ->
                            loop.submit(() -> onAnswer(holder, answer.report().topics())));
        });
    }

    private void onAnswer(Member holder, List<TopicInfo> itsTopics) {
        isAsking = false;
        for (TopicInfo info : itsTopics) {
            Watched watched = topics.get(info.name());
            if (watched != null && watched.isOrdered && watched.asked.add(holder.id()) && !info.isOrdered()) {
                LOG.warn(
                        "{}: topic '{}' is not ordered on {}, so readers may see writes in another order. Open it with ordered() on all nodes",
                        loop.id(),
                        info.name(),
                        holder.name());
            }
        }
    }
}
