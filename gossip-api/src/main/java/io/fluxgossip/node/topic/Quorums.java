package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.AckParts;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.context.Inquiry;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Waits until an {@link Inquiry} about one topic has succeeded with the members that an {@link Ack} requires. */
public final class Quorums {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Shortest time from one state that a stream asks members about to the next. */
    private static final long MIN_PAUSE_MILLIS = 100;

    /** That time grows with the cluster, so that a stream begins at most 200 questions a second. */
    private static final long PAUSE_MILLIS_PER_MEMBER = 5;

    /** Time until a change of the members counts, so that the values of an owner that is gone are hidden first. */
    private static final long SETTLE_MILLIS = 10;

    /** Time after which the log names the members that are waited for, unless exchanges take longer. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Number of exchange intervals that a write may take to reach all members without being late. */
    private static final int PATIENT_INTERVALS = 10;

    /** Shortest time between two warnings about late members. */
    private static final long WARNING_PAUSE_MILLIS = 60_000;

    /** Number of members that a warning names. */
    private static final int MAX_NAMED = 10;

    private final Loop loop;
    private final Inquiries inquiries;
    private final Members members;
    private final Joining joining;
    private final String topic;

    /** Within the loop: the earliest time for the next warning about late members. */
    private long nextWarningMillis;

    /** The revision of the members at the last warning about a majority. */
    private final AtomicInteger warnedRevision = new AtomicInteger();

    public Quorums(Loop loop, Inquiries inquiries, Members members, Joining joining, String topic) {
        this.loop = loop;
        this.inquiries = inquiries;
        this.members = members;
        this.joining = joining;
        this.topic = topic;
    }

    /** Returns the other members that count. If all have failed, they do: this node may be the one that is cut off. */
    List<Member> required() {
        return joining.cutOff() > 0 ? members.failed() : members.present();
    }

    /**
     * Completes on a thread for subscribers when enough members hold the state at the subscription, or this node holds
     * theirs. Members that join meanwhile count, and those that fail or leave stop counting.
     *
     * @param interval of the topic's exchanges, if the log is to name members that are late; null for no warning
     */
    Mono<Void> reach(Inquiry inquiry, Ack wanted, @Nullable Duration interval) {
        return Mono.<Void>create(sink -> new Attempt(inquiry, wanted, sink).begin(interval))
                .publishOn(loop.delivery());
    }

    /** Completes when the members may be asked about the next state, counted from the question about this one. */
    Mono<Void> pause() {
        return Mono.create(sink -> loop.later(
                sink::success, Math.max(MIN_PAUSE_MILLIS, PAUSE_MILLIS_PER_MEMBER * members.presentCount())));
    }

    /** Returns a condition that holds while a member that has failed by now is up again. */
    BooleanSupplier watchFailed() {
        Set<NodeId> failed = members.failed().stream().map(Member::id).collect(Collectors.toSet());
        return () -> members.present().stream().map(Member::id).anyMatch(failed::contains);
    }

    /** Warns if so few members are a majority only because failed ones do not count, once until members change. */
    void checkMajority(Ack wanted, Collection<Receipt> others) {
        int failed = members.census().failed();
        if (failed > 0 && wanted.equals(Ack.majority())) {
            int holding = 1 + Collections.frequency(others, Receipt.HELD);
            int up = 1 + members.presentCount();
            if (2 * holding <= up + failed && warnedRevision.getAndSet(members.changes()) != members.changes()) {
                LOG.warn(
                        "{}: {} members count as a majority in topic '{}' only because {} of {} members have failed."
                                + " If those are cut off, they may have a majority of their own; Ack.of({}) is a quorum",
                        loop.id().name(),
                        holding,
                        topic,
                        failed,
                        up + failed,
                        (up + failed) / 2 + 1);
            }
        }
    }

    /** One call of {@link #reach}. */
    private final class Attempt {
        private final Inquiry inquiry;
        private final Ack wanted;
        private final AckParts condition;
        private final MonoSink<Void> sink;
        private final Inquiries.Wait wait;
        private final AtomicBoolean hasSelected = new AtomicBoolean();
        private final long sinceMillis = loop.now();

        /** Within the loop: the revision of the members from which the counted ones were selected. */
        private int revision = -1;

        Attempt(Inquiry inquiry, Ack wanted, MonoSink<Void> sink) {
            this.inquiry = inquiry;
            this.wanted = wanted;
            this.condition = Access.parts(wanted, AckParts.class);
            this.sink = sink;
            this.wait = inquiries.create(topic, inquiry, changed -> review());
        }

        void begin(@Nullable Duration interval) {
            Disposable.Composite parts = Disposables.composite(() -> loop.run(wait::end));
            sink.onDispose(parts);
            parts.add(joining.whenAllAreKnown().thenMany(members.revisions()).subscribe(this::select, sink::error));
            if (interval != null) {
                long patienceMillis = Math.max(PATIENCE.toMillis(), PATIENT_INTERVALS * interval.toMillis());
                parts.add(Mono.delay(Duration.ofMillis(patienceMillis), loop.timers())
                        .repeat()
                        .onErrorComplete()
                        .subscribe(late -> loop.submit(this::warn)));
            }
        }

        /** Runs outside of the loop, since the application may have given the predicate. */
        private void select(int ofRevision) {
            List<NodeId> counted = required().stream()
                    .filter(condition.counts())
                    .map(Member::id)
                    .toList();
            Runnable ask = () -> loop.submit(() -> {
                revision = ofRevision;
                wait.ask(counted);
                review();
            });
            if (hasSelected.getAndSet(true)) {
                loop.later(ask, SETTLE_MILLIS);
            } else {
                ask.run();
            }
        }

        private void review() {
            Collection<Receipt> receipts = wait.receipts().values();
            if (revision == members.changes()
                    && condition.concernsAnybody(receipts.size())
                    && condition.isMet(receipts, 0)) {
                checkMajority(wanted, receipts);
                sink.success();
            }
        }

        private void warn() {
            if (loop.now() >= nextWarningMillis) {
                nextWarningMillis = loop.now() + WARNING_PAUSE_MILLIS;
                List<String> late = wait.receipts().entrySet().stream()
                        .filter(member -> member.getValue() != Receipt.HELD && condition.countsWith(member.getValue()))
                        .map(member -> member.getKey().name() + " (" + reason(member.getKey(), member.getValue()) + ")")
                        .toList();
                LOG.warn(
                        "{}: the converged state of topic '{}' has been waiting for {} for {} s: {}{}",
                        loop.id().name(),
                        topic,
                        wanted,
                        (loop.now() - sinceMillis) / 1_000,
                        revision < 0
                                ? "this node has not met all members of its cluster yet"
                                : late.isEmpty()
                                        ? "too few members count"
                                        : String.join(", ", late.subList(0, Math.min(MAX_NAMED, late.size()))),
                        late.size() > MAX_NAMED ? " and " + (late.size() - MAX_NAMED) + " more" : "");
            }
        }

        private String reason(NodeId member, Receipt receipt) {
            String lacking = inquiry == Inquiry.MEMBER_HOLDS_OURS ? "it" : "this node";
            return switch (members.hasFailed(member) ? Receipt.GONE : receipt) {
                case NOT_OPEN -> "it has not opened the topic; converged(Ack.holders()) does not wait for such members";
                case FORBIDDEN -> "rights forbid the transfer of entries";
                case FULL -> lacking + " has refused entries because of a limit";
                case FUTURE -> lacking + " has refused entries that are too far ahead of its clock";
                case BEHIND, GAP -> lacking + " has not received all entries yet";
                case GONE -> "it has failed, like all others, so this node may be cut off";
                default -> "it does not answer";
            };
        }
    }
}
