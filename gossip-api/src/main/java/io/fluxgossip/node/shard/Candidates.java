package io.fluxgossip.node.shard;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.Shards;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.node.view.LocalView;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * The candidates of one node. It creates them, counts their work, and withdraws them with the node. Safe for any
 * thread.
 */
public final class Candidates {

    final Loop loop;
    final Members members;
    final Job.Threads threads;
    private final WorkTopics topics;
    final Host host;

    private final Set<Candidate<?, ?>> running = new CopyOnWriteArraySet<>();
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastNumber = new AtomicLong();
    private volatile boolean isLeaving;

    /** The other parts of the node that candidates use. */
    public interface Host {

        boolean isObserver();

        /** Whether the node is strict, and has found that it cannot read a topic. */
        boolean isHeldBack();

        /** Whether a member suspects this node, whose messages do not reach it. */
        boolean isDoubtedBy(NodeId member);

        /** Completes when the selected topics are ready. */
        Mono<Void> whenReady(Predicate<String> topics);

        /** Completes when this node holds what some members hold now of the selected topics, or these are not alive. */
        Mono<Void> catchUp(Predicate<String> topics, Set<NodeId> members);

        /** Is called when this node first becomes a candidate under a name. */
        void onNewWork(String name);

        /** Closes the topic of work that has long ended, and removes its meters. Is called within the loop. */
        void onEndedWork(String name, TopicSpec<?, ?> topic);

        /** Sets why the work of a candidate does not run; null if it does. */
        void setRemark(String candidate, @Nullable String reason);
    }

    public Candidates(Loop loop, GossipNode node, Members members, Host host) {
        this.loop = loop;
        this.topics = new WorkTopics(
                loop,
                members,
                name -> node.topic(Candidacy.topicOf(name)),
                id -> running.stream().anyMatch(candidate -> candidate.id.equals(id)),
                this::forget);
        this.members = members;
        this.host = host;
        Delivery delivery = loop.delivery();
        this.threads = new Job.Threads(
                delivery.threadsForApplication("work"),
                Schedulers.fromExecutor(delivery.reservedThreads("stop")),
                delivery.reservedThreads("candidates"));
    }

    private void forget(String name) {
        names.remove(name);
        host.onEndedWork(name, Candidacy.topicOf(name));
    }

    /** Returns the entries of all candidates, as a view that can be combined with {@code rows}. */
    View<String, Candidacy> entriesOf(String name, LocalView<?, ?> rows) {
        // The topic is opened at once, so that the first subscriber need not wait for its entries.
        topics.acquire(name);
        topics.release(name);
        return rows.deferred(List.of(this, name), () -> topics.acquire(name).view(), () -> topics.release(name));
    }

    <K, V> Mono<Void> run(
            WorkSettings settings,
            Flux<Rows<K, V>> rows,
            ToLongFunction<K> hashOfKey,
            Shards.Work<? super K, ? super V> work) {
        return Mono.deferContextual(context -> {
            if (host.isObserver()) {
                return Mono.error(new IllegalStateException("an observer cannot run '" + settings.name() + "'"));
            }
            String id = Long.toHexString(Hashing.hash(Hashing.hash(loop.id()), lastNumber.incrementAndGet()));
            Candidate<K, V> candidate = new Candidate<>(
                    this, settings, topics.acquire(settings.name()), id, hashOfKey, work, Context.of(context));
            if (names.add(settings.name())) {
                host.onNewWork(settings.name());
            }
            running.add(candidate);
            Flux<Rows<K, V>> rowsWhenReady = host.whenReady(Candidates::isOfApplication)
                    .onErrorComplete()
                    .thenMany(rows);
            candidate.start(isLeaving ? Flux.empty() : rowsWhenReady, () -> {
                running.remove(candidate);
                topics.release(settings.name());
            });
            return candidate.whenWithdrawn().publishOn(loop.delivery()).doOnCancel(candidate::withdraw);
        });
    }

    /** A topic of candidates never becomes ready on a node whose members have all failed. It need not. */
    private static boolean isOfApplication(String topic) {
        return !topic.startsWith(Candidacy.TOPIC_PREFIX);
    }

    /** A node whose messages are lost suspects no member, but must stop its work before they declare it failed. */
    boolean isTrusted(String member) {
        Member known = members.byName(member);
        return known == null || (known.state() == MemberStatus.ALIVE && !host.isDoubtedBy(known.id()));
    }

    /** Completes when this node holds what these members have written, or after the limit. */
    Mono<Void> catchUp(Set<String> names, Duration limit, Consumer<String> log) {
        Set<NodeId> present = names.stream()
                .flatMap(name -> Stream.ofNullable(members.byName(name)))
                .filter(Member::isPresent)
                .map(Member::id)
                .collect(Collectors.toSet());
        String line = "starts without the last writes of its predecessor after " + limit + " (stopWithin)";
        return present.isEmpty() || limit.isZero()
                ? Mono.empty()
                : host.catchUp(Candidates::isOfApplication, present)
                        .timeout(limit, Mono.fromRunnable(() -> log.accept(line)), loop.timers())
                        .onErrorComplete();
    }

    /** Returns for how many rows work is running, by name. */
    public Map<String, Integer> runningCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        running.forEach(
                candidate -> counts.merge(candidate.settings.name(), candidate.runningCount.get(), Integer::sum));
        return Collections.unmodifiableMap(counts);
    }

    /**
     * Hands the work of all candidates over, and completes when none runs any more.
     *
     * @param limit the time after which work is cancelled; null to leave that to the limits of the candidates
     */
    public Mono<Void> handOver(@Nullable Duration limit) {
        Mono<Void> withdrawn = Mono.defer(() -> {
            isLeaving = true;
            running.forEach(Candidate::withdraw);
            return Mono.when(running.stream()
                    .map(candidate -> candidate.whenWithdrawn().onErrorComplete())
                    .toList());
        });
        return limit == null ? withdrawn : withdrawn.timeout(limit, Mono.fromRunnable(this::close), loop.timers());
    }

    /** Returns the longest time that running work may take to stop. */
    public Duration longestStopLimit() {
        return running.stream()
                .map(Candidate::stopLimit)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Cancels all work at once. */
    public void close() {
        isLeaving = true;
        running.forEach(Candidate::cancel);
    }

    /** Returns whether a topic is that of a singleton or of shards, whose entries end with their candidates. */
    public static boolean isTopicOfWork(String topic) {
        return topic.startsWith(Candidacy.TOPIC_PREFIX);
    }
}
