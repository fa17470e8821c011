package io.fluxgossip.examples.page;

import io.fluxgossip.Agreement;
import io.fluxgossip.Explanation;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.MemberTopics;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tracks which members in other processes hold each topic, and its last write. Thread-safe. */
final class Holders {

    /** Time without a call after which the members are no longer compared, since that costs messages. */
    private static final Duration IDLE = Duration.ofSeconds(5);

    /** Pause between two requests for the topics of the members. */
    private static final Duration TOPICS_EVERY = Duration.ofSeconds(2);

    private final Flux<Map<String, Set<String>>> openTopics;
    private final Map<String, Write> last = new ConcurrentHashMap<>();
    private final Map<String, Request> asked = new ConcurrentHashMap<>();
    private final Map<String, Disposable.Swap> asking = new ConcurrentHashMap<>();
    private final Map<String, Explanation> known = new ConcurrentHashMap<>();
    private final Map<String, Flux<Agreement>> agreements = new ConcurrentHashMap<>();

    private record Write(ReplicatedTopic topic, Version version) {}

    /** A request for receipts, which covers only the members at its start. */
    private record Request(Version version, Set<NodeId> members) {}

    /** @param asker emits the node that asks the members for their topics, or nothing if none is up */
    Holders(Mono<GossipNode> asker) {
        this.openTopics = asker.flatMapMany(GossipNode::topicsOfMembers)
                .filter(answer -> answer.status() == MemberTopics.Status.REPORTED)
                .collectMap(answer -> answer.member().name(), Holders::topicNames)
                .onErrorReturn(GossipException.class, Map.of())
                .repeatWhen(answered -> answered.delayElements(TOPICS_EVERY))
                .replay(1)
                .refCount(1, IDLE);
    }

    private static Set<String> topicNames(MemberTopics answer) {
        return answer.topics().stream().map(TopicInfo::name).collect(Collectors.toSet());
    }

    /** Records a new write, which makes the receipts for the previous one obsolete. */
    void written(ReplicatedTopic topic, Version version) {
        last.put(topic.name(), new Write(topic, version));
    }

    /** Requests receipts for the last write of each topic, unless they were requested from these members before. */
    void ask(List<Member> members) {
        Set<NodeId> ids = members.stream().map(Member::id).collect(Collectors.toSet());
        last.forEach((name, write) -> {
            Request request = new Request(write.version(), ids);
            if (!request.equals(asked.put(name, request))) {
                asking.computeIfAbsent(name, first -> Disposables.swap())
                        .update(write.topic()
                                .explain(write.version())
                                .subscribe(explanation -> known.put(name, explanation), failure -> {}));
            }
        });
    }

    /** Returns whether a member holds the last write, by topic. Omits topics for which that is unknown. */
    Map<String, Boolean> of(String member) {
        Map<String, Boolean> holds = new HashMap<>();
        known.forEach((topic, explanation) -> {
            Write write = last.get(topic);
            if (write != null && write.version().equals(explanation.version())) {
                explanation.members().stream()
                        .filter(holder -> holder.name().equals(member) && isKnown(holder.receipt()))
                        .forEach(holder -> holds.put(topic, holder.receipt() == Receipt.HELD));
            }
        });
        return holds;
    }

    /** Returns the latest agreement, and keeps the comparison of the members running. Null until it has a result. */
    @Nullable
    Agreement agreement(ReplicatedTopic topic) {
        Flux<Agreement> replayed = agreements.computeIfAbsent(
                topic.name(),
                name -> topic.agreement().onErrorComplete().replay(1).refCount(1, IDLE));
        return latest(replayed);
    }

    /** Returns the topics that a member has opened, and keeps the requests for them running. Null until it answers. */
    @Nullable
    Set<String> topicsOf(String member) {
        Map<String, Set<String>> answers = latest(openTopics);
        return answers == null ? null : answers.get(member);
    }

    private static <T> @Nullable T latest(Flux<T> replayed) {
        AtomicReference<@Nullable T> latest = new AtomicReference<>();
        replayed.subscribe(latest::set).dispose();
        return latest.get();
    }

    private static boolean isKnown(Receipt receipt) {
        return switch (receipt) {
            case NO_ANSWER, SUSPECTED, NOT_CONNECTED, GONE -> false;
            default -> true;
        };
    }
}
