package io.fluxgossip.node.check;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.node.check.ServingHolders.Holder;
import io.fluxgossip.node.codec.ForeignEntries;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.topic.LocalTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Checks whether this node can read one topic: when its entries have arrived, after a reader or the replica has found
 * a wrong entry, and after further changes until the fault has ended. A fault is logged, and is a reason of health.
 *
 * <pre>
 * ARRIVING ──► ON_TRIAL ──► ADMITTED
 *     └─────────────────────────▲   unless the node is starting and the topic has other holders
 * </pre>
 *
 * <p>All state belongs to the loop. Only the sample is decoded on another thread.
 */
final class TopicCheck {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /**
     * Time between two checks while the topic is held back or this node is a witness, and from a wrong entry until its
     * first report.
     */
    private static final long SHORT_PAUSE_MILLIS = 2_000;

    /** Shortest time between two checks while a fault is only reported. */
    private static final long LONG_PAUSE_MILLIS = 10_000;

    /** Time after which a codec that blocks no longer delays readiness. */
    private static final Duration DECODING_LIMIT = Duration.ofSeconds(10);

    /** Time for which members are asked about the kind of a topic whose entries show no fault. */
    private static final Duration ASKING_LIMIT = Duration.ofSeconds(2);

    private static final String REMEDY =
            ". Deploy a version that can read the values, or correct or delete them on another member. If this service needs only"
                    + " a part of them, declare the topic partial() (fluxgossip.topics.NAME.partial), and start without strict";

    private enum Phase {
        ARRIVING,
        ON_TRIAL,
        ADMITTED,
        CLOSED
    }

    /**
     * The result of one check.
     *
     * @param fault empty if there is none
     * @param lacksAnswers whether the kind of the topic is unknown because its holders are silent
     * @param showsService whether this node can read the topic, or a member that is in service cannot either
     */
    private record Verdict(
            String fault, boolean isUnreadable, boolean holdsBack, boolean lacksAnswers, boolean showsService) {
        static final Verdict NO_FAULT = new Verdict("", false, false, false, true);
    }

    private final TopicChecks node;
    private final Loop loop;
    private final LocalTopic<?, ?> topic;
    private final OneTimeSignal admitted = new OneTimeSignal();

    /** Whether a check is running or will run, so that no other one has to be requested. */
    private final AtomicBoolean isCheckPending = new AtomicBoolean(true);

    private Phase phase = Phase.ARRIVING;
    private volatile boolean isReported;
    private boolean hasChanged;
    private boolean isUnreadable;

    /**
     * Whether this node has been able to read the topic since it was admitted, or was admitted because of a witness. An
     * empty topic counts as readable, since its first values may be the ones that this version does not know.
     */
    private boolean wasInService;

    /** Number of checks on trial so far. Each begins with another group of holders, since any may be a witness. */
    private int trials;

    TopicCheck(TopicChecks node, LocalTopic<?, ?> topic) {
        this.node = node;
        this.loop = node.loop;
        this.topic = topic;
    }

    /** Runs the first check, and completes within the loop when the topic may become ready. */
    Mono<Void> admission() {
        return Mono.defer(() -> {
            assert loop.isWithin();
            topic.codec().setFailureListener(this::request);
            topic.foreignEntries().setListener(this::request);
            boolean isOnTrial =
                    topic.mayBeHeldBack() && !node.core.holders(topic.name()).isEmpty();
            phase = isOnTrial ? Phase.ON_TRIAL : Phase.ADMITTED;
            if (!isOnTrial) {
                holdBack(null);
            }
            check();
            return isOnTrial ? admitted.asMono() : Mono.empty();
        });
    }

    private void request() {
        if (!isCheckPending.getAndSet(true)) {
            checkIn(isReported && !isNoLongerReadable() ? LONG_PAUSE_MILLIS : SHORT_PAUSE_MILLIS);
        }
    }

    void onTopicChanged() {
        hasChanged = true;
        if (isReported) {
            request();
        }
    }

    /** Has the topic checked again, unless it is as it was at the last check. */
    void refresh() {
        if (hasChanged) {
            request();
        }
    }

    private void checkIn(long millis) {
        loop.schedule(() -> loop.submit(this::check), millis);
    }

    private void check() {
        if (phase != Phase.CLOSED) {
            hasChanged = false;
            List<NodeId> holders = phase == Phase.ON_TRIAL ? holdersForNextTrial() : List.of();
            boolean wasHeldBack = isHeldBack();
            sample().flatMap(
                            sample -> servingAmong(holders, sample, wasHeldBack).map(serving -> judge(sample, serving)))
                    .onErrorReturn(Verdict.NO_FAULT)
                    .subscribe(verdict -> loop.submit(() -> apply(verdict)));
        }
    }

    private List<NodeId> holdersForNextTrial() {
        List<NodeId> holders = new ArrayList<>(node.core.holders(topic.name()));
        Collections.rotate(holders, -ServingHolders.GROUP_SIZE * trials);
        trials++;
        return holders;
    }

    /** Fails if the codecs take too long, or the node is closed. */
    private Mono<Sample> sample() {
        if (topic.size() == 0) {
            return Mono.just(Sample.EMPTY);
        }
        Mono<Sample> sample = Mono.fromCallable(() -> Sample.of(topic.store(), topic.codec(), loop.id()))
                .subscribeOn(node.decoding);
        return phase == Phase.ON_TRIAL ? sample.timeout(DECODING_LIMIT, loop.timers()) : sample;
    }

    /**
     * Asks until a member is found that serves with the same kind of topic. If this node cannot read the topic, a whole
     * group is asked, since one witness in it decides.
     */
    private Mono<List<Holder>> servingAmong(List<NodeId> holders, Sample sample, boolean wasHeldBack) {
        boolean showsNoFault =
                !cannotRead(sample) && topic.foreignEntries().writer().isEmpty();
        // Only a strict node spends a round trip on the kind of a topic without entries.
        if (holders.isEmpty() || (showsNoFault && (sample.size() > 0 || !node.isStrict))) {
            return Mono.just(List.of());
        }
        if (cannotRead(sample)) {
            return node.holders
                    .inGroupsAmong(holders, topic.name())
                    .takeUntil(group ->
                            group.stream().anyMatch(holder -> holder.kind() == topic.kind() || holder.kind() == null))
                    .concatMapIterable(Function.identity())
                    .collectList();
        }
        Flux<Holder> asked =
                node.holders.among(holders, topic.name()).takeUntil(holder -> holder.kind() == topic.kind());
        return (wasHeldBack ? asked : asked.take(ASKING_LIMIT, loop.timers())).collectList();
    }

    /** Unreadable events are no reason: they may be meant for other members, and no state is lost with them. */
    private boolean hasUnreadableState(Sample sample) {
        return sample.isMostlyUnreadable() && topic.kind() != TopicInfo.Kind.EVENTS;
    }

    private boolean cannotRead(Sample sample) {
        return hasUnreadableState(sample)
                || (sample.size() == 0 && topic.foreignEntries().writer().isPresent());
    }

    private Verdict judge(Sample sample, List<Holder> answers) {
        boolean hasWitness = answers.stream().anyMatch(holder -> holder.isWitness() && holder.kind() == topic.kind());
        List<Holder> serving =
                answers.stream().filter(holder -> !holder.isWitness()).toList();
        boolean doEntriesFit =
                sample.size() > 0 && topic.foreignEntries().writer().isEmpty();
        boolean isKindConfirmed = doEntriesFit || serving.stream().anyMatch(holder -> holder.kind() == topic.kind());
        Optional<String> otherKind = serving.stream()
                .filter(holder -> !isKindConfirmed && holder.kind() != null)
                .findFirst()
                .map(holder -> holder.name() + " has opened it as another kind, " + holder.kind() + " instead of "
                        + topic.kind());
        String fault = Stream.of(otherKind, topic.foreignEntries().writer().map(this::describeForeign), sample.fault())
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
        boolean isUseless = (hasUnreadableState(sample) && sample.isMostlyUnreadableWithOwn())
                || (topic.size() == 0 && topic.foreignEntries().heldCount() > 0);
        boolean isWrong = isKindConfirmed ? hasUnreadableState(sample) : otherKind.isPresent() || cannotRead(sample);
        boolean lacksAnswers = !isKindConfirmed && !isWrong && serving.stream().anyMatch(Holder::isSilent);
        boolean showsService = hasWitness || (!isUseless && !sample.hasOnlyUnreadable());
        return new Verdict(fault, isUseless, isWrong && !serving.isEmpty() && !hasWitness, lacksAnswers, showsService);
    }

    private String describeForeign(String writer) {
        int held = topic.foreignEntries().heldCount();
        return (held == 0 ? "" : held + " of " + topic.replica().size() + " ") + "entries are left out, since " + writer
                + " wrote them for another kind of topic than " + topic.kind();
    }

    private void apply(Verdict verdict) {
        if (phase == Phase.CLOSED) {
            return;
        }
        isUnreadable = verdict.isUnreadable;
        if (isHeldBack() && verdict.lacksAnswers) {
            checkIn(SHORT_PAUSE_MILLIS);
            return;
        }
        if (phase == Phase.ON_TRIAL && verdict.holdsBack) {
            String reason = "topic '" + topic.name() + "' is held back: " + verdict.fault + REMEDY;
            holdBack(reason);
            report(reason);
            checkIn(SHORT_PAUSE_MILLIS);
            return;
        }
        wasInService |= verdict.showsService;
        report(verdict.fault.isEmpty() ? null : "in topic '" + topic.name() + "', " + verdict.fault);
        isCheckPending.set(false);
        if (isReportOutdatedSoon()) {
            request();
        }
        if (phase == Phase.ON_TRIAL) {
            phase = Phase.ADMITTED;
            holdBack(null);
            topic.requestCleanup();
            admitted.complete();
        }
    }

    /** Logs a fault once, and keeps its reason of health up to date. */
    private void report(@Nullable String reason) {
        if (reason != null && !isReported) {
            LOG.warn("{}: {}", loop.id(), reason);
        }
        if (reason != null || isReported) {
            node.health.setRemark("entries of " + topic.name(), reason);
            loop.requestStatusCheck();
        }
        isReported = reason != null;
    }

    private boolean isHeldBack() {
        return topic.topicWriter().heldBackReason() != null;
    }

    private void holdBack(@Nullable String reason) {
        topic.topicWriter().onChecked(reason);
        node.setHeldBack(topic.name(), reason != null);
    }

    /** Entries may have changed during the check. Another kind that has left no entries ends without a change. */
    private boolean isReportOutdatedSoon() {
        ForeignEntries foreign = topic.foreignEntries();
        if (!isReported) {
            return foreign.writer().isPresent();
        }
        return hasChanged
                || phase == Phase.ON_TRIAL
                || (foreign.heldCount() == 0 && foreign.writer().isPresent());
    }

    boolean isUnreadable() {
        return isUnreadable;
    }

    boolean isNoLongerReadable() {
        return wasInService && isUnreadable;
    }

    void close() {
        phase = Phase.CLOSED;
        holdBack(null);
        report(null);
    }
}
