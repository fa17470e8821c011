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
import java.util.Map;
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

/**
 * Waits until the whole state of one topic has been compared with enough members. An {@link Ack} says which members are
 * required, and how many: all, a majority, or a selection. An {@link Inquiry} gives the direction: either the members
 * must hold all that this node holds, or this node must hold all that they hold.
 *
 * <p>{@link ConvergedStates}, {@link AgreementFeed} and {@link WriteReceipts} use it. {@link Inquiries} provides the
 * result for each member; this class selects the members, follows changes of the membership, tests the {@code Ack}, and
 * logs why a wait takes long.
 */
public final class Quorums {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Delay before a change of the membership applies, so that the values of a departed owner are hidden first. */
    private static final long MEMBER_CHANGE_DELAY_MILLIS = 10;

    /** Minimum time that a wait lasts before the log names the members that are late. */
    private static final Duration MIN_WARNING_DELAY = Duration.ofSeconds(10);

    /** Number of exchange intervals that a write may take to reach all members without being late. */
    private static final int WARNING_DELAY_INTERVALS = 10;

    /** Minimum time between two warnings about late members. */
    private static final long WARNING_PAUSE_MILLIS = 60_000;

    private static final int MAX_MEMBERS_IN_WARNING = 10;

    private final Loop loop;
    private final Inquiries inquiries;
    private final SharedInquiries shared;
    private final Members members;
    private final Joining joining;
    private final String topic;

    /** The earliest time for the next warning about late members. */
    private long nextWarningMillis;

    /** The revision of the membership at the last warning about a majority. */
    private final AtomicInteger majorityWarningRevision = new AtomicInteger();

    public Quorums(
            Loop loop, Inquiries inquiries, SharedInquiries shared, Members members, Joining joining, String topic) {
        this.shared = shared;
        this.loop = loop;
        this.inquiries = inquiries;
        this.members = members;
        this.joining = joining;
        this.topic = topic;
    }

    /**
     * Returns the other members to which an {@link Ack} applies: those that are alive or suspected. If there are none,
     * it returns the failed members, since this node may be the one that is cut off and must not be a quorum by itself.
     */
    List<Member> eligibleMembers() {
        return joining.cutOffMemberCount() > 0 ? members.failed() : members.present();
    }

    /**
     * Completes on a thread for subscribers when the inquiry has succeeded with enough members, for the state at the
     * time of the subscription or a later one. There is no time limit. Members that join meanwhile are included, and
     * those that fail or leave are excluded.
     *
     * @param exchangeInterval determines when the log names the members that are late; null for no such warning
     */
    Mono<Void> awaitQuorum(Inquiry inquiry, Ack ack, @Nullable Duration exchangeInterval) {
        return attempt(inquiry, ack, exchangeInterval, Mono.just(Map.of()));
    }

    /**
     * Works like {@link #awaitQuorum} with {@link Inquiry#MEMBER_HOLDS_OURS}, for streams that many nodes may run at
     * once. In a large cluster it asks only the members for which a collector has not answered; see {@link
     * SharedInquiries}.
     */
    Mono<Void> awaitSharedQuorum(Ack ack, @Nullable Duration exchangeInterval) {
        Mono<Map<NodeId, Receipt>> collected = Mono.defer(() -> {
            long count = eligibleMembers().stream()
                    .filter(Access.parts(ack, AckParts.class).counts())
                    .count();
            return shared.isWorthwhileFor((int) count)
                    ? shared.collect().publishOn(loop.delivery())
                    : Mono.just(Map.of());
        });
        return attempt(Inquiry.MEMBER_HOLDS_OURS, ack, exchangeInterval, collected);
    }

    private Mono<Void> attempt(
            Inquiry inquiry, Ack ack, @Nullable Duration exchangeInterval, Mono<Map<NodeId, Receipt>> collected) {
        return Mono.<Void>create(sink -> new Attempt(inquiry, ack, sink).start(exchangeInterval, collected))
                .publishOn(loop.delivery());
    }

    SharedInquiries shared() {
        return shared;
    }

    /** Completes after the minimum time between two inquiries. A stream subscribes to it when it starts an inquiry. */
    Mono<Void> pauseBetweenInquiries() {
        return Mono.create(sink -> sink.onCancel(loop.schedule(sink::success, shared.pauseOfStreamMillis())));
    }

    /** Returns a test whether any member that is failed at the time of this call is up again. */
    BooleanSupplier watchForReturningMembers() {
        Set<NodeId> failed = members.failed().stream().map(Member::id).collect(Collectors.toSet());
        return () -> members.present().stream().map(Member::id).anyMatch(failed::contains);
    }

    /**
     * Warns if {@code Ack.majority()} was met only because failed members are excluded: the other side of a partition
     * may have a majority as well. Logs at most once for each revision of the membership.
     *
     * @param receipts the answers of the other members
     */
    void warnIfMajorityIsUnsafe(Ack ack, Collection<Receipt> receipts) {
        int failed = members.census().failed();
        if (failed > 0 && ack.equals(Ack.majority())) {
            int holding = 1 + Collections.frequency(receipts, Receipt.HELD);
            int up = 1 + members.presentCount();
            boolean isMajorityOfAll = 2 * holding > up + failed;
            if (!isMajorityOfAll && majorityWarningRevision.getAndSet(members.revision()) != members.revision()) {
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

    /** One subscription to {@link #awaitQuorum}. */
    private final class Attempt {
        private final Inquiry inquiry;
        private final Ack ack;
        private final AckParts condition;
        private final MonoSink<Void> sink;
        private final Inquiries.Waiter waiter;
        private final AtomicBoolean hasSelectedMembers = new AtomicBoolean();
        private final long startMillis = loop.now();

        /**
         * The revision of the membership from which the asked members were selected; -1 until this node knows all
         * members.
         */
        private int selectedRevision = -1;

        Attempt(Inquiry inquiry, Ack ack, MonoSink<Void> sink) {
            this.inquiry = inquiry;
            this.ack = ack;
            this.condition = Access.parts(ack, AckParts.class);
            this.sink = sink;
            this.waiter = inquiries.create(topic, inquiry, results -> completeIfMet());
        }

        void start(@Nullable Duration exchangeInterval, Mono<Map<NodeId, Receipt>> collected) {
            Disposable.Composite resources = Disposables.composite(() -> loop.run(waiter::close));
            sink.onDispose(resources);
            resources.add(joining.whenAllMembersKnown()
                    .then(collected)
                    .doOnNext(receipts -> loop.submit(() -> assume(receipts)))
                    .thenMany(members.revisions())
                    .subscribe(this::selectMembers, sink::error));
            if (exchangeInterval != null) {
                long warningDelayMillis =
                        Math.max(MIN_WARNING_DELAY.toMillis(), WARNING_DELAY_INTERVALS * exchangeInterval.toMillis());
                resources.add(Mono.delay(Duration.ofMillis(warningDelayMillis), loop.timers())
                        .repeat()
                        .onErrorComplete()
                        .subscribe(tick -> loop.submit(this::warnAboutLateMembers)));
            }
        }

        /**
         * Accepts the receipts that are final. A member that has yet to open the topic is asked, and answers when it
         * has.
         */
        private void assume(Map<NodeId, Receipt> collected) {
            collected.forEach((member, receipt) -> {
                if (receipt == Receipt.HELD || !condition.countsWith(receipt)) {
                    waiter.assume(member, receipt);
                }
            });
        }

        /**
         * Selects the members to ask, at the start and after each change of the membership. Runs outside of the loop,
         * since the predicate may be code of the application.
         */
        private void selectMembers(int revision) {
            List<NodeId> selected = eligibleMembers().stream()
                    .filter(condition.counts())
                    .map(Member::id)
                    .toList();
            Runnable applySelection = () -> loop.submit(() -> {
                selectedRevision = revision;
                waiter.setMembers(selected);
                completeIfMet();
            });
            if (hasSelectedMembers.getAndSet(true)) {
                loop.schedule(applySelection, MEMBER_CHANGE_DELAY_MILLIS);
            } else {
                applySelection.run();
            }
        }

        private void completeIfMet() {
            assert loop.isWithin();
            Collection<Receipt> receipts = waiter.receipts().values();
            boolean isSelectionCurrent = selectedRevision == members.revision();
            if (isSelectionCurrent && condition.concernsAnybody(receipts.size()) && condition.isMet(receipts, 0)) {
                warnIfMajorityIsUnsafe(ack, receipts);
                sink.success();
            }
        }

        private void warnAboutLateMembers() {
            assert loop.isWithin();
            if (loop.now() >= nextWarningMillis) {
                nextWarningMillis = loop.now() + WARNING_PAUSE_MILLIS;
                List<String> late = waiter.receipts().entrySet().stream()
                        .filter(member -> member.getValue() != Receipt.HELD && condition.countsWith(member.getValue()))
                        .map(member -> member.getKey().name() + " (" + reason(member.getKey(), member.getValue()) + ")")
                        .toList();
                int unnamed = late.size() - MAX_MEMBERS_IN_WARNING;
                LOG.warn(
                        "{}: the converged state of topic '{}' has been waiting for {} for {} s: {}{}",
                        loop.id().name(),
                        topic,
                        ack,
                        (loop.now() - startMillis) / 1_000,
                        describeDelay(late),
                        unnamed > 0 ? " and " + unnamed + " more" : "");
            }
        }

        private String describeDelay(List<String> late) {
            if (selectedRevision < 0) {
                return "this node has not met all members of its cluster yet";
            }
            if (late.isEmpty()) {
                return "too few members count";
            }
            return String.join(", ", late.subList(0, Math.min(MAX_MEMBERS_IN_WARNING, late.size())));
        }

        /** Explains for the log why the inquiry has not succeeded with a member. */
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
