package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.Explanation;
import io.fluxgossip.Explanation.Holder;
import io.fluxgossip.Held;
import io.fluxgossip.Member;
import io.fluxgossip.Topic;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.AckParts;
import io.fluxgossip.model.Durations;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.topic.Acknowledgements.Known;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reports which members hold a write: {@link Topic#whenHeldBy} and {@link Topic#explain}. */
public record WriteReceipts(
        Loop loop,
        Acknowledgements acknowledgements,
        Members members,
        Joining joining,
        AwaitedVersions awaited,
        Quorums quorums,
        String topic) {

    /** Time after which a member counts as not answering. */
    private static final Duration ANSWER = Duration.ofSeconds(1);

    /** See {@link Topic#await}. May emit within the loop, so that no time limit includes the wait for a thread. */
    Mono<Version> await(Replica replica, Version version) {
        return awaited.await(topic, replica, version)
                .flatMap(hasArrived -> hasArrived ? Mono.empty() : whenSuccessorIsHeld(replica, version))
                .thenReturn(version);
    }

    /**
     * The key of a write that never arrived is unknown, so this node catches up with all that its writer holds, or with
     * all members if the writer is gone or does not answer. An event has no successor.
     */
    private Mono<Void> whenSuccessorIsHeld(Replica replica, Version version) {
        Mono<Void> closed = whenNodeIsClosed();
        if (replica.holdsEvents()) {
            return closed;
        }
        Ack writer = Ack.members(member -> member.id().equals(version.origin()));
        boolean isWriterUp =
                members.present().stream().anyMatch(member -> member.id().equals(version.origin()));
        return Mono.firstWithSignal(
                quorums.reach(Inquiry.WE_HOLD_MEMBERS, writer, null),
                Mono.delay(isWriterUp ? ANSWER : Duration.ZERO, loop.timers())
                        .then(quorums.reach(Inquiry.WE_HOLD_MEMBERS, Ack.holders(), null)),
                closed);
    }

    /**
     * See {@link Topic#whenHeldBy}.
     *
     * @param here emits when this node has the write, or fails when it is closed; both may happen within the loop
     */
    Mono<Held> whenHeldBy(Version version, Ack wanted, Duration longest, Mono<Version> here) {
        Duration within = Durations.bounded(longest);
        return Mono.defer(() -> {
            long sinceMillis = loop.now();
            AckParts condition = Access.parts(wanted, AckParts.class);
            return joining.whenKnown(condition::canBeMetBy)
                    .timeout(within, loop.timers())
                    .onErrorMap(
                            TimeoutException.class,
                            late -> notHeld(notAsked(version, Map.of(), within.toMillis()), wanted))
                    .flatMap(unknown -> whenHeldBy(version, wanted, unknown, here, sinceMillis, within));
        });
    }

    private Mono<Held> whenHeldBy(
            Version version, Ack wanted, int unknown, Mono<Version> here, long sinceMillis, Duration within) {
        AckParts condition = Access.parts(wanted, AckParts.class);
        List<Member> counted =
                quorums.required().stream().filter(condition.counts()).toList();
        if (!condition.concernsAnybody(counted.size())) {
            return Mono.error(heldByNobody(notAsked(version, failed(condition), 0), condition));
        }
        return here.onErrorResume(closed -> Mono.<Version>error(closed).subscribeOn(loop.delivery()))
                .timeout(within.minusMillis(loop.now() - sinceMillis), loop.timers())
                .flatMap(own -> acknowledgements
                        .seek(
                                topic,
                                version,
                                counted,
                                Mono.just(own),
                                receipts -> condition.isDecided(receipts, unknown),
                                within.minusMillis(loop.now() - sinceMillis))
                        .next())
                .map(known -> {
                    boolean isMet = condition.isMet(receipts(known), unknown);
                    known.values().removeIf(member -> !condition.countsWith(member.receipt()));
                    Held held = held(version, known, loop.now() - sinceMillis);
                    if (!isMet) {
                        throw notHeld(held, wanted);
                    }
                    quorums.checkMajority(wanted, receipts(known));
                    return held;
                })
                .onErrorMap(
                        TimeoutException.class, late -> notHeld(nowhere(version, counted, within.toMillis()), wanted));
    }

    private static GossipException notHeld(Held held, Ack wanted) {
        String reason = held.missing().isEmpty()
                ? "the only known members are " + held.by()
                : held.missing().toString();
        String message = "write " + held.version() + " is not held by " + wanted + " after "
                + held.took().toMillis() + " ms: " + reason + "; the write itself stays";
        return Access.parts(wanted, AckParts.class).failure().apply(held, message);
    }

    private static GossipException heldByNobody(Held held, AckParts condition) {
        String gone = held.missing().isEmpty()
                ? ""
                : "; these have failed: " + held.missing().keySet();
        return condition
                .failure()
                .apply(held, "write " + held.version() + " cannot be held, since no member matches" + gone);
    }

    private Map<String, Receipt> failed(AckParts condition) {
        Map<String, Receipt> failed = new TreeMap<>();
        members.failed().stream().filter(condition.counts()).forEach(member -> failed.put(member.name(), Receipt.GONE));
        return failed;
    }

    private Held notAsked(Version version, Map<String, Receipt> missing, long tookMillis) {
        return new Held(version, Set.of(loop.id().name()), missing, Duration.ofMillis(tookMillis));
    }

    private static List<Receipt> receipts(Map<NodeId, Known> known) {
        return known.values().stream().map(Known::receipt).toList();
    }

    private Held held(Version version, Map<NodeId, Known> known, long tookMillis) {
        TreeSet<String> by = new TreeSet<>(List.of(loop.id().name()));
        Map<String, Receipt> missing = new TreeMap<>();
        known.forEach((member, of) -> {
            if (of.receipt() == Receipt.HELD) {
                by.add(member.name());
            } else {
                missing.put(member.name(), of.receipt());
            }
        });
        return new Held(version, by, missing, Duration.ofMillis(tookMillis));
    }

    /** This node lacks the write itself, so no member was asked. */
    private Held nowhere(Version version, Collection<Member> counted, long tookMillis) {
        Map<String, Receipt> missing = new TreeMap<>(Map.of(loop.id().name(), Receipt.BEHIND));
        counted.forEach(member -> missing.put(member.name(), Receipt.NO_ANSWER));
        return new Held(version, Set.of(), missing, Duration.ofMillis(tookMillis));
    }

    /**
     * See {@link Topic#explain}.
     *
     * @param here emits when this node holds the write
     * @param interval between two rounds
     */
    Flux<Explanation> explain(Version version, Mono<Version> here, Duration interval) {
        return Flux.defer(() -> {
            Mono<Explanation> meanwhile = joining.whenAllAreKnown()
                    .then(Mono.<Explanation>empty())
                    .timeout(ANSWER, Mono.fromSupplier(() -> unreached(version, interval)), loop.timers());
            return meanwhile.concatWith(joining.whenAllAreKnown().thenMany(asked(version, here, interval)));
        });
    }

    private Flux<Explanation> asked(Version version, Mono<Version> here, Duration interval) {
        return Flux.defer(() -> acknowledgements
                .seek(topic, version, quorums.required(), here, WriteReceipts::haveAllAnswered, ANSWER)
                .map(known -> explanation(version, known, interval))
                .distinctUntilChanged(Explanation::members, WriteReceipts::areSame)
                .takeUntil(Explanation::isHeldByAll));
    }

    /** While this node looks for its cluster: the seeds, which are not known to hold anything. */
    private Explanation unreached(Version version, Duration interval) {
        return new Explanation(
                version,
                joining.unreached().stream()
                        .map(seed ->
                                new Holder(seed, Receipt.NOT_CONNECTED, Duration.ofMillis(Long.MAX_VALUE), interval))
                        .toList());
    }

    private static boolean haveAllAnswered(Collection<Receipt> receipts) {
        return !receipts.contains(Receipt.NO_ANSWER) && !receipts.contains(Receipt.NOT_CONNECTED);
    }

    private static Explanation explanation(Version version, Map<NodeId, Known> known, Duration interval) {
        Duration nextRound = interval.multipliedBy(Math.max(1, known.size()));
        List<Holder> holders = new ArrayList<>();
        known.forEach(
                (member, of) -> holders.add(new Holder(member.name(), of.receipt(), of.sinceContact(), nextRound)));
        return new Explanation(version, holders);
    }

    private static boolean areSame(List<Holder> some, List<Holder> others) {
        return some.stream()
                .map(Holder::receipt)
                .toList()
                .equals(others.stream().map(Holder::receipt).toList());
    }

    /** Fails when the node is closed, which completes the stream of its members. */
    Mono<Void> whenNodeIsClosed() {
        return members.revisions()
                .then(Mono.error(() -> new NodeClosedException(loop.id().toString())));
    }
}
