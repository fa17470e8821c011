package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.membership.Roster;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the connected members hold what this node holds, before the node leaves or closes a topic. Suspected
 * members are not waited for, and leaving ones only if no member stays.
 *
 * <pre>
 *                members have caught up             and with the last writes              answered, or 500 ms
 * WHILE_WRITING ───────────────────────► FINISHING ─────────────────────────► LAST_COPIES ───────────────────► MET
 * </pre>
 *
 * <p>A node that has not joined is done if it has written nothing. A node without members is done, unless they have
 * failed. The notes say what members lack. At the end they name the topics that no other member has open.
 */
final class Handover implements Wait.Machine {

    private static final long LAST_COPY_CHECK_MILLIS = 500;
    private static final int MAX_LAST_COPY_CHECKS = 256;

    private enum Phase {
        WHILE_WRITING,
        FINISHING,
        LAST_COPIES
    }

    private final Wait wait;
    private final Roster roster;
    private final Topics open;
    private final @Nullable String onlyTopic;
    private final long maxIdleMillis;
    private final Map<String, CatchUp> catchUps = new TreeMap<>();

    /** For the topics that may have no other copy, the question whether a second member holds them. */
    private final Map<String, StateQuorum> copyChecks = new TreeMap<>();

    private Phase phase = Phase.WHILE_WRITING;
    private long progressMillis;

    Handover(Wait wait, @Nullable String onlyTopic, long maxIdleMillis) {
        this.wait = wait;
        this.roster = wait.parts.roster;
        this.open = wait.parts.topics;
        this.onlyTopic = onlyTopic;
        this.maxIdleMillis = maxIdleMillis;
        this.progressMillis = wait.now();
    }

    private Collection<OpenTopic> topics() {
        return onlyTopic == null
                ? open.all()
                : Stream.ofNullable(open.find(onlyTopic)).toList();
    }

    @Override
    public WaitStatus advance() {
        if (phase == Phase.LAST_COPIES) {
            return checkCopies();
        }
        if (!roster.hasJoined()) {
            boolean hasWritten =
                    topics().stream().anyMatch(topic -> topic.replica().watermark(topic.writer()) > 0);
            return hasWritten ? WaitStatus.JOINING : WaitStatus.MET;
        }
        if (roster.present().isEmpty()) {
            return roster.wasLastDepartureFailure() ? WaitStatus.ASKING : WaitStatus.MET;
        }
        if (!catchUp()) {
            return phase == Phase.WHILE_WRITING ? WaitStatus.ASKING : WaitStatus.CAUGHT_UP;
        }
        progressMillis = wait.now();
        if (phase == Phase.WHILE_WRITING) {
            phase = Phase.FINISHING;
            return advance();
        }
        phase = Phase.LAST_COPIES;
        catchUps.values().stream()
                .filter(catchUp -> !catchUp.isOpenAtAPeer())
                .map(catchUp -> catchUp.topic)
                .filter(Handover::hasValuesToPreserve)
                .limit(MAX_LAST_COPY_CHECKS)
                .forEach(topic -> copyChecks.put(
                        topic.name(),
                        new StateQuorum(
                                wait, wait.parts.waitsOf(topic), Inquiry.MEMBER_HOLDS_OURS, Quorum.of(2), null)));
        return checkCopies();
    }

    /** Follows the topics as they are opened and closed. Once writes have stopped, the last ones are included. */
    private boolean catchUp() {
        boolean doAllLeave = roster.present().all().stream().allMatch(roster::isLeaving);
        List<NodeId> required = CatchUp.connectedMembers(wait.parts).stream()
                .filter(member -> roster.isAlive(member) && (doAllLeave || !roster.isLeaving(member)))
                .toList();
        for (CatchUp catchUp : List.copyOf(catchUps.values())) {
            if (open.find(catchUp.topic.name()) != catchUp.topic
                    || (phase == Phase.FINISHING && catchUp.isOutdated())) {
                catchUp.close();
                catchUps.remove(catchUp.topic.name());
            }
        }
        boolean areAllDone = !required.isEmpty();
        for (OpenTopic topic : topics()) {
            CatchUp catchUp = catchUps.computeIfAbsent(
                    topic.name(), name -> new CatchUp(wait, wait.parts.waitsOf(topic), Inquiry.MEMBER_HOLDS_OURS));
            areAllDone &= catchUp.advance(required, /* mayAsk= */ true);
            progressMillis = Math.max(progressMillis, catchUp.progressMillis());
        }
        return areAllDone;
    }

    /** Returns whether a topic has values of the application that are neither events nor bound to an owner. */
    private static boolean hasValuesToPreserve(OpenTopic topic) {
        return !topic.isBuiltIn()
                && !topic.replica().holdsEvents()
                && StreamSupport.stream(topic.replica().liveEntries().spliterator(), false)
                        .anyMatch(entry -> !entry.isOwned());
    }

    /** A peer that does not have a topic open answers an exchange like one that holds the same, so it is asked. */
    private WaitStatus checkCopies() {
        boolean isDecided = copyChecks.entrySet().stream()
                .filter(check ->
                        open.contains(check.getKey()) && check.getValue().advance() == WaitStatus.ASKING)
                .toList()
                .isEmpty();
        long limitMillis = Math.min(progressMillis + LAST_COPY_CHECK_MILLIS, wait.lateMillis());
        return isDecided || wait.isDue(limitMillis) ? WaitStatus.MET : WaitStatus.CAUGHT_UP;
    }

    @Override
    public List<String> notes(WaitStatus status) {
        if (status == WaitStatus.MET) {
            return copyChecks.entrySet().stream()
                    .filter(check ->
                            Set.copyOf(check.getValue().receipts().values()).equals(Set.of(Receipt.NOT_OPEN)))
                    .map(Map.Entry::getKey)
                    .toList();
        }
        if (roster.present().isEmpty()) {
            return List.of("all other members have failed");
        }
        return roster.present().all().stream()
                .flatMap(member -> describe(member).stream())
                .toList();
    }

    private Optional<String> describe(NodeId member) {
        List<OptionalLong> lacking = catchUps.values().stream()
                .map(catchUp -> catchUp.countLackedBy(member))
                .toList();
        if (lacking.contains(OptionalLong.empty())) {
            return Optional.of(member.name() + " has not answered");
        }
        long values = lacking.stream().mapToLong(OptionalLong::orElseThrow).sum();
        if (values > 0) {
            return Optional.of(member.name() + " lacks " + values + " values");
        }
        boolean isDone = catchUps.values().stream().allMatch(catchUp -> catchUp.isDone(member));
        return isDone ? Optional.empty() : Optional.of(member.name() + " has not confirmed all keys");
    }

    @Override
    public long idleMillis() {
        return progressMillis + maxIdleMillis;
    }

    @Override
    public boolean followsConnections() {
        return true;
    }

    @Override
    public void close() {
        catchUps.values().forEach(CatchUp::close);
        copyChecks.values().forEach(StateQuorum::close);
    }
}
