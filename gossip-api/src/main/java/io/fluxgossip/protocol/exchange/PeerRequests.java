package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The requests that wait for one peer, which is sent one exchange at a time. When its {@link PeerSync} is idle, the
 * first of these is sent:
 *
 * <ol>
 *   <li>the requests that follow from the answer just processed, so that its exchange is completed;
 *   <li>single writes that repair a divergence;
 *   <li>gaps that pushes or announcements of this peer have shown;
 *   <li>digests for which a call waits;
 *   <li>topics that are {@linkplain DueTopics due}, for example because they were just opened;
 *   <li>topics that {@linkplain HolderVisits visit} this peer.
 * </ol>
 *
 * <p>The last three all compare a topic. They differ in what is asked for, and in whether a lost request is repeated.
 */
final class PeerRequests {

    private final PeerSync sync;
    private final SyncParts parts;
    private final Gaps gaps;
    private final Set<String> wantedDigests = new SparseSet<>();
    private final DueTopics dueTopics = new DueTopics();
    private final Set<String> visiting = new SparseSet<>();
    private final Alarm retry;

    PeerRequests(PeerSync sync, SyncParts parts) {
        this.sync = sync;
        this.parts = parts;
        this.gaps = new Gaps(parts.topics()::knownUpTo);
        this.retry = new Alarm(
                parts.context(),
                Timer.of(Timer.Kind.RETRY, sync.peer(), sync.link().number()));
    }

    // Adding requests

    Gaps gaps() {
        return gaps;
    }

    DueTopics dueTopics() {
        return dueTopics;
    }

    /** Asks for the peer's digest of a topic at the end of this input, together with other topics. */
    void wantDigest(String topic) {
        wantedDigests.add(topic);
        parts.context().defer(FollowUp.FETCHES);
    }

    /** Compares a topic at once, and again later if a report that it is closed may overtake that. */
    void compareNow(String topic) {
        dueTopics.add(topic);
        if (sync.link().pushes().mayBeReportingClosed(parts.context().nowMillis())) {
            compareAtRetry(topic);
        }
        sendNext();
    }

    /** Makes a topic due when the retry timer fires. */
    void compareAtRetry(String topic) {
        dueTopics.postpone(topic);
        armRetry();
    }

    /** Compares topics as a regular round does, as soon as the peer is connected and idle. */
    void visit(Collection<OpenTopic> visitors) {
        visitors.forEach(topic -> visiting.add(topic.name()));
        sendNext();
    }

    // Sending them

    /** Sends the most urgent request. */
    void sendNextWithRepairsFirst() {
        requestRepair();
        sendNext();
    }

    /**
     * Sends the next request, and a repair only if nothing else waits. The answer to a request for a gap usually
     * contains most of the writes that the repair would ask for one by one.
     */
    void sendNextWithRepairsLast() {
        sendNext();
        requestRepair();
    }

    /** Sends the most urgent request other than a repair, which waits for the next message of the peer. */
    void sendNext() {
        requestGaps();
        requestDigests();
        requestDueTopics();
        requestVisits();
    }

    private void requestRepair() {
        for (DivergenceChecks.Check check : sync.divergences().withRequests()) {
            DigestRequest.Writes next = check.nextRequest();
            if (next != null && sync.tryRequest(List.of(next))) {
                check.removeRequest();
            }
        }
    }

    private void requestGaps() {
        List<DigestRequest> due = gaps.dueRequests(history -> parts.sources().isExpectedOtherwise(history, sync));
        if (sync.tryRequest(due)) {
            parts.context().count(Counter.GAP_PULLS, 1);
            gaps.onRequested(due);
            armRetry();
        } else if (sync.isIdle() && gaps.hasUnrequested()) {
            armRetry(); // The other source may stall.
        }
    }

    private void requestDigests() {
        if (sync.isIdle() && !wantedDigests.isEmpty()) {
            List<DigestRequest> all = wantedDigests.stream()
                    .map(topic -> parts.topics().get(topic).compareRequestForDigest())
                    .toList();
            sync.send(sync.firstThatFit(all), Summary.NONE);
            List<String> requested = requestedTopics();
            requested.forEach(wantedDigests::remove);
            dueTopics.onRequested(requested);
        }
    }

    /** Topics that are being fetched from another peer stay due, and are compared when that has ended. */
    private void requestDueTopics() {
        if (dueTopics.due().isEmpty() || !sync.isIdle()) {
            return;
        }
        List<DigestRequest> comparisons = dueTopics.due().stream()
                .filter(topic -> parts.sources().isAvailableTo(topic, sync))
                .map(parts.topics()::get)
                .map(topic -> parts.sources().isTransferring(topic.name())
                        ? topic.compareRequestForDigest()
                        : DigestForms.initialRequest(topic, sync::digests, parts.context()))
                .toList();
        if (sync.tryRequest(comparisons)) {
            dueTopics.onRequested(requestedTopics());
        }
    }

    private void requestVisits() {
        if (sync.isIdle() && !visiting.isEmpty()) {
            sync.send(
                    visiting.stream()
                            .map(topic -> parts.topics().get(topic).compareRequest())
                            .toList(),
                    Summary.NONE);
            visiting.clear();
        }
    }

    private List<String> requestedTopics() {
        return sync.requests().stream().map(DigestRequest::topic).toList();
    }

    // Answers and retries

    /** Returns the topics that the answered exchange was about because they were due. */
    Set<String> onAnswer() {
        gaps.onAnswered();
        return dueTopics.onAnswered();
    }

    void armRetry() {
        retry.arm(sync.usualAnswerMillis());
    }

    /** Repeats requests that have not had their result. Gaps go to another peer if this one has not answered. */
    void onRetryTimer() {
        retry.onFired();
        dueTopics.resumePostponed();
        if (!parts.sources().isAnswerExpected(sync)) {
            Optional<PeerRequests> standIn = sync.isAwaitingAnswer() ? ofRandomIdlePeer() : Optional.empty();
            standIn.ifPresentOrElse(other -> gaps.checkAndCopyTo(other.gaps), gaps::check);
            standIn.orElse(this).sendNext();
        } else if (!sync.requestsEntries()) {
            gaps.check(); // On a busy line some comparison is nearly always in progress.
        }
        sendNext();
        if (gaps.hasUnrequested() || gaps.hasUnfilled() || !dueTopics.due().isEmpty()) {
            armRetry();
        }
    }

    private Optional<PeerRequests> ofRandomIdlePeer() {
        List<PeerSync> idle = parts.links().up().stream()
                .map(PeerSync::of)
                .filter(PeerSync::isIdle)
                .toList();
        return idle.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        idle.get(parts.context().random().nextInt(idle.size())).waiting());
    }

    boolean isEmpty() {
        return dueTopics.due().isEmpty() && wantedDigests.isEmpty() && visiting.isEmpty() && !gaps.hasUnrequested();
    }

    void forget(String topic) {
        dueTopics.forget(topic);
        visiting.remove(topic);
        wantedDigests.remove(topic);
        gaps.forget(topic);
    }
}
