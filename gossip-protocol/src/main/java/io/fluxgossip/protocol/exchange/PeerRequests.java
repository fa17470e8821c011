package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The requests that wait for one peer, which is sent one exchange at a time. When its {@link PeerSync} is idle, the
 * first of these is sent:
 *
 * <ol>
 *   <li>the requests that follow from the answer just processed, so that its exchange is completed;
 *   <li>single writes that repair a divergence;
 *   <li>{@linkplain MissingWrites missing writes} that this peer holds;
 *   <li>digests for which a call waits;
 *   <li>topics that are {@linkplain DueTopics due}, for example because they were just opened;
 *   <li>topics that {@linkplain HolderVisits visit} this peer;
 *   <li>{@linkplain RangeProofs proofs} of old ranges.
 * </ol>
 *
 * <p>Digests, due topics and visits all compare a topic. They differ in what is asked for, and in whether a lost
 * request is repeated.
 */
final class PeerRequests {

    /** The reason for which a call wants the peer's digest. */
    private enum Purpose {
        /** The differences are transferred. */
        TRANSFER,
        /** The differences are left to pushes and regular exchanges. */
        DIGEST_ONLY
    }

    private final PeerSync sync;
    private final SyncParts parts;
    private final Set<HistoryId> missing = new SparseSet<>();
    private final Map<String, Purpose> wantedDigests = new SparseMap<>();

    /** The topics that the exchange in progress asks about for {@link Purpose#DIGEST_ONLY}. */
    private Set<String> digestOnlyTopics = Set.of();

    private final DueTopics dueTopics = new DueTopics();
    private final Set<String> visiting = new SparseSet<>();
    private final Map<String, DigestRequest> wantedProofs = new SparseMap<>();
    private final Alarm retry;

    PeerRequests(PeerSync sync, SyncParts parts) {
        this.sync = sync;
        this.parts = parts;
        this.retry = new Alarm(
                parts.context(),
                Timer.of(Timer.Kind.RETRY, sync.peer(), sync.link().number()));
    }

    // Adding requests

    void addMissing(HistoryId history) {
        missing.add(history);
    }

    DueTopics dueTopics() {
        return dueTopics;
    }

    /** Asks for the peer's digest of a topic at the end of this input, together with other topics. */
    void wantDigest(String topic) {
        wantedDigests.put(topic, Purpose.TRANSFER);
        parts.context().defer(FollowUp.FETCHES);
    }

    /** Like {@link #wantDigest}, but what differs is left to pushes and regular exchanges. */
    void wantDigestOnly(String topic) {
        if (!wantedDigests.containsKey(topic)) {
            wantedDigests.put(topic, Purpose.DIGEST_ONLY);
            parts.context().defer(FollowUp.FETCHES);
        }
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

    /**
     * Sends a request for a proof after all others, together with those of other topics. A lost one is not repeated.
     */
    void wantProof(DigestRequest.Proof request) {
        if (request.wantsRetired() || !wantedProofs.containsKey(request.topic())) {
            wantedProofs.put(request.topic(), request);
        }
        parts.context().defer(FollowUp.FETCHES);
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
        requestMissing();
        requestDigests();
        requestDueTopics();
        requestVisits();
        requestProofs();
    }

    private void requestRepair() {
        for (DivergenceChecks.Check check : sync.divergences().withRequests()) {
            DigestRequest.Writes next = check.nextRequest();
            if (next != null && sync.tryRequest(List.of(next))) {
                check.removeRequest();
            }
        }
    }

    /** Sends one request for each topic with missing writes that are due. */
    private void requestMissing() {
        if (missing.isEmpty() || !sync.isIdle()) {
            return;
        }
        NavigableMap<String, List<NodeId>> dueByTopic = new TreeMap<>();
        for (HistoryId history : List.copyOf(missing)) {
            MissingWrites table = tableOf(history.topic());
            table.review(history.origin());
            if (table.isDueAt(history.origin(), sync.peer())) {
                dueByTopic
                        .computeIfAbsent(history.topic(), topic -> new ArrayList<>())
                        .add(history.origin());
            }
        }
        List<DigestRequest> requests = new ArrayList<>();
        dueByTopic.forEach((topic, origins) -> requests.add(tableOf(topic).request(origins, sync)));
        missing.removeIf(history -> !isQueued(history));
        if (requests.stream().anyMatch(DigestRequest.Fragment.class::isInstance)) {
            parts.context().count(Counter.GAP_PULLS, 1);
        }
        sync.tryRequest(requests);
    }

    private MissingWrites tableOf(String topic) {
        return parts.missingWrites().apply(topic);
    }

    private boolean isQueued(HistoryId history) {
        return tableOf(history.topic()).isQueuedAt(history.origin(), sync.peer());
    }

    private void requestDigests() {
        if (sync.isIdle() && !wantedDigests.isEmpty()) {
            List<DigestRequest> all = wantedDigests.keySet().stream()
                    .map(topic -> parts.topics().get(topic).fingerprints().compareRequestForDigest())
                    .toList();
            sync.send(sync.firstThatFit(all), Summary.NONE);
            List<String> requested = requestedTopics();
            digestOnlyTopics = requested.stream()
                    .filter(topic -> wantedDigests.get(topic) == Purpose.DIGEST_ONLY)
                    .filter(topic -> !dueTopics.due().contains(topic))
                    .collect(Collectors.toSet());
            requested.forEach(wantedDigests::remove);
            dueTopics.onRequested(requested.stream()
                    .filter(topic -> !digestOnlyTopics.contains(topic))
                    .toList());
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
                        ? topic.fingerprints().compareRequestForDigest()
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
                            .map(topic ->
                                    parts.topics().get(topic).fingerprints().compareRequest())
                            .toList(),
                    Summary.NONE);
            visiting.clear();
        }
    }

    private void requestProofs() {
        if (sync.isIdle() && !wantedProofs.isEmpty()) {
            sync.send(sync.firstThatFit(List.copyOf(wantedProofs.values())), Summary.NONE);
            requestedTopics().forEach(wantedProofs::remove);
        }
    }

    private List<String> requestedTopics() {
        return sync.requests().stream().map(DigestRequest::topic).toList();
    }

    // Answers and retries

    /** Returns the topics that the answered exchange was about because they were due. */
    Set<String> onAnswer() {
        return dueTopics.onAnswered();
    }

    /** Removes and returns the topics for which the exchange in progress fetches only the digest. */
    Set<String> takeDigestOnlyTopics() {
        Set<String> taken = digestOnlyTopics;
        digestOnlyTopics = Set.of();
        return taken;
    }

    void armRetry() {
        retry.arm(sync.usualAnswerMillis());
    }

    /** Repeats the comparisons that have not had their result. */
    void onRetryTimer() {
        retry.onFired();
        dueTopics.resumePostponed();
        sendNext();
        if (!dueTopics.due().isEmpty()) {
            armRetry();
        }
    }

    boolean isEmpty() {
        return dueTopics.due().isEmpty()
                && wantedDigests.isEmpty()
                && visiting.isEmpty()
                && wantedProofs.isEmpty()
                && missing.stream().noneMatch(this::isQueued);
    }

    void onClosed() {
        missing.forEach(history -> tableOf(history.topic()).onUnreachable(history.origin(), sync.peer()));
    }

    void forget(String topic) {
        dueTopics.forget(topic);
        visiting.remove(topic);
        wantedProofs.remove(topic);
        wantedDigests.remove(topic);
        missing.removeIf(history -> history.topic().equals(topic));
    }
}
