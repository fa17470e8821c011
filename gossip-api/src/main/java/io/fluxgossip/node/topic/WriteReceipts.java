package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.Explanation;
import io.fluxgossip.Explanation.Holder;
import io.fluxgossip.Held;
import io.fluxgossip.Topic;
import io.fluxgossip.internal.AckParts;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.member.Waits;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.confirmation.Quorum;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.WaitStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Implements the calls of one topic that follow a single write: {@link Topic#await} waits until this node holds it,
 * {@link Topic#whenHeldBy} until enough members do, and {@link Topic#explain} reports why members do not. The core does
 * the waiting; this class builds the results and errors. Any thread may call it.
 */
public record WriteReceipts(
        Loop loop,
        GossipCore core,
        Waits waits,
        TopicWriter topicWriter,
        Members members,
        Joining joining,
        Connections connections,
        StateConfirmations stateConfirmations,
        String topic) {

    /** Time after which {@link #explain} treats a member as not answering. */
    private static final long ANSWER_MILLIS = 1_000;

    /** Emits the version when this node holds the write or a newer one to its key, even if the node is closed. */
    Mono<Version> await(Version version) {
        return waits.follow(Goal.arrival(topic, version), topicWriter::afterOpening)
                .next()
                .then()
                .onErrorComplete(closed -> core.isOpen(topic) && core.holds(topic, version))
                .thenReturn(version)
                .publishOn(loop.delivery());
    }

    /** A predicate of the application needs all members, and is applied here, outside of the loop. */
    Mono<Held> whenHeldBy(Version version, Ack ack, Duration timeout) {
        long limitMillis = Durations.bounded(timeout).toMillis();
        AckParts condition = ack.parts();
        return Mono.defer(() -> {
            long startMillis = loop.now();
            Mono<Held> held = Mono.defer(() -> askMembers(version, ack, startMillis, limitMillis));
            return condition.selection() == null || joining.hasKnownAllMembers()
                    ? held
                    : joining.whenAllMembersKnown()
                            .or(waits.pause(limitMillis).publishOn(loop.delivery()))
                            .then(held);
        });
    }

    private Mono<Held> askMembers(Version version, Ack ack, long startMillis, long limitMillis) {
        AckParts condition = ack.parts();
        Set<NodeId> selected = condition.select(members.eligible());
        boolean mayBeAlone = condition.quorum().orAlone() && members.presentCount() == 0;
        if (selected != null && selected.isEmpty() && joining.hasKnownAllMembers() && !mayBeAlone) {
            return Mono.error(noMemberMatchesError(version, condition));
        }
        Goal goal = Goal.holders(topic, version, condition.quorum(), selected);
        return waits.follow(goal.lateAfter(startMillis + limitMillis - loop.now()), topicWriter::afterOpening)
                .next()
                .map(progress -> resultOf(version, ack, progress, loop.now() - startMillis))
                .publishOn(loop.delivery());
    }

    /** Divides the members into those that hold the write and those that do not, and throws unless the goal is met. */
    private Held resultOf(Version version, Ack ack, Effect.Progress progress, long tookMillis) {
        AckParts condition = ack.parts();
        Map<String, Receipt> missing = new TreeMap<>();
        missing.put(loop.id().name(), progress.status() == WaitStatus.BEHIND ? Receipt.BEHIND : Receipt.HELD);
        progress.receipts().forEach((member, receipt) -> missing.put(member.name(), receipt));
        Set<String> holders = new TreeSet<>(missing.keySet());
        holders.removeIf(name -> missing.get(name) != Receipt.HELD);
        missing.values()
                .removeIf(receipt ->
                        receipt == Receipt.HELD || !condition.quorum().countsWith(receipt));
        Held result = new Held(version, holders, missing, Duration.ofMillis(tookMillis));
        if (progress.status() != WaitStatus.MET) {
            String reason = missing.isEmpty() ? "the only known members are " + holders : missing.toString();
            throw condition
                    .failure()
                    .apply(
                            result,
                            "write " + version + " is not held by " + ack + " after " + tookMillis + " ms: " + reason
                                    + "; the write itself stays");
        }
        return result;
    }

    private GossipException noMemberMatchesError(Version version, AckParts condition) {
        Map<String, Receipt> failed = new TreeMap<>();
        Objects.requireNonNull(condition.select(members.failed())).forEach(id -> failed.put(id.name(), Receipt.GONE));
        return condition
                .failure()
                .apply(
                        new Held(version, Set.of(loop.id().name()), failed, Duration.ZERO),
                        "write " + version + " cannot be held, since no member matches"
                                + (failed.isEmpty() ? "" : "; these have failed: " + failed.keySet()));
    }

    /**
     * Emits an explanation when all members have answered or after a second, and then after each change, until all hold
     * the write. While this node does not know all members, it lists the seeds that it has not reached.
     */
    Flux<Explanation> explain(Version version, Duration exchangeInterval) {
        return waits.follow(
                        Goal.holders(topic, version, Quorum.ALL, null)
                                .lateAfter(ANSWER_MILLIS)
                                .withEachChange(),
                        topicWriter::afterOpening)
                .skipUntil(progress -> progress.isLate() || haveAllAnswered(progress))
                .map(progress -> new Explanation(version, holdersOf(progress, exchangeInterval)))
                .distinctUntilChanged(explanation ->
                        explanation.members().stream().map(Holder::receipt).toList())
                .takeUntil(Explanation::isHeldByAll)
                .onBackpressureLatest()
                .publishOn(loop.delivery(), 1);
    }

    private static boolean haveAllAnswered(Effect.Progress progress) {
        return progress.status() != WaitStatus.JOINING
                && !progress.receipts().containsValue(Receipt.NO_ANSWER)
                && !progress.receipts().containsValue(Receipt.NOT_CONNECTED);
    }

    private List<Holder> holdersOf(Effect.Progress progress, Duration exchangeInterval) {
        if (progress.status() == WaitStatus.JOINING) {
            return joining.unreachedSeeds().stream()
                    .map(seed -> new Holder(
                            seed, Receipt.NOT_CONNECTED, Duration.ofMillis(Long.MAX_VALUE), exchangeInterval))
                    .toList();
        }
        // With one exchange in each interval, every member has had its turn after this time.
        Duration nextRound =
                exchangeInterval.multipliedBy(Math.max(1, progress.receipts().size()));
        return progress.receipts().entrySet().stream()
                .map(member -> new Holder(
                        member.getKey().name(),
                        member.getValue(),
                        Duration.ofMillis(connections.millisSinceLastMessage(member.getKey())),
                        nextRound))
                .toList();
    }

    /** Never succeeds, and fails when the stream of the members completes, as it does when the node is closed. */
    Mono<Void> whenNodeIsClosed() {
        return members.revisions()
                .then(Mono.error(() -> new NodeClosedException(loop.id().toString())));
    }
}
