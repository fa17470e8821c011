package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Waits until this node holds a write or its <i>successor</i>, a newer write to the same key.
 *
 * <p>A write that was superseded before it was sent never arrives, and its key is unknown here. So when the watermark
 * has passed it, this node catches up with all that the writer holds. If the writer is gone, or that takes more than a
 * second, catching up with all members that have the topic open is accepted as well. A missed event has no successor.
 */
public final class LocalWriteWait implements Wait.Machine {

    /** Time after which other members are asked instead of the writer. The pause between their requests doubles. */
    private static final long WRITER_PATIENCE_MILLIS = 1_000;

    private static final long MAX_PAUSE_MILLIS = 16_000;

    private final Wait wait;
    private final TopicWaits topic;
    private final Version version;
    private final QuorumMembers quorumMembers;
    private final WriteTransfer transfer;
    private final BiFunction<Quorum, @Nullable Set<NodeId>, StateQuorum> inquiryOf;

    /** The inquiry of the writer, and later that of all holders. */
    private final List<StateQuorum> inquiries = new ArrayList<>(0);

    private final long startMillis;
    private long fetchMillis;
    private long askHoldersMillis;
    private boolean isHeld;

    /** Whether the write was requested from its writer as a member. A new node may meet that member only later. */
    private boolean hasAskedWriter;

    LocalWriteWait(
            Wait wait,
            TopicWaits topic,
            Version version,
            QuorumMembers quorumMembers,
            WriteTransfer transfer,
            BiFunction<Quorum, @Nullable Set<NodeId>, StateQuorum> inquiryOf) {
        this.quorumMembers = quorumMembers;
        this.transfer = transfer;
        this.inquiryOf = inquiryOf;

        this.wait = wait;
        this.topic = topic;
        this.version = version;
        startMillis = wait.now();
        fetchMillis = startMillis + WRITER_PATIENCE_MILLIS + topic.open.mode().windowMillis(true);
    }

    /** Whether this node has made the write, has stored exactly that write, or has received it as an event. */
    public static boolean hasArrived(OpenTopic topic, Version version) {
        return !topic.replica().slices().isRunning()
                && TopicWaits.isReached(topic, version)
                && (version.origin().equals(topic.writer())
                        || TopicWaits.isKeyKnown(topic, version)
                        || topic.holds(new HashedWrite(HashedWrite.UNKNOWN_KEY, version, false)))
                && !isInDoubt(topic, version);
    }

    private static boolean isInDoubt(OpenTopic topic, Version version) {
        return topic.droppedValues().mayLack(version)
                || (!version.origin().equals(topic.writer()) && topic.replica().isEndedCell(version));
    }

    @Override
    public WaitStatus advance() {
        if (!isHeld && topic.open.replica().slices().isRunning()) {
            topic.awaitChange(wait.wake);
        } else if (!isHeld && (hasArrived(topic.open, version) || isSuccessorHeld())) {
            isHeld = true;
            close();
        }
        return isHeld ? WaitStatus.MET : WaitStatus.BEHIND;
    }

    private boolean isSuccessorHeld() {
        if (!TopicWaits.isReached(topic.open, version)) {
            if (!hasAskedWriter) {
                hasAskedWriter = quorumMembers.present().contains(version.origin());
                transfer.fetchFromOrigin(topic.open, version);
            }
            if (wait.isDueElseWakeAt(fetchMillis)) {
                transfer.fetchFromAnyPeer(topic.open, version);
                fetchMillis = wait.now() + Math.min(wait.now() - startMillis, MAX_PAUSE_MILLIS);
                wait.wakeAt(fetchMillis);
            }
            topic.awaitArrival(version, wait.wake);
            return false;
        }
        if (topic.open.replica().holdsEvents()) {
            return false;
        }
        if (isInDoubt(topic.open, version)) {
            topic.awaitChange(wait.wake);
        }
        if (inquiries.isEmpty()) {
            inquiries.add(inquiryOf.apply(Quorum.SELECTED, Set.of(version.origin())));
            boolean isWriterUp = quorumMembers.present().contains(version.origin());
            askHoldersMillis = wait.now() + (isWriterUp ? WRITER_PATIENCE_MILLIS : 0);
        }
        // A member that is being dialled may be the writer, or the only one with the successor.
        if (inquiries.size() == 1
                && wait.isDueElseWakeAt(askHoldersMillis)
                && !quorumMembers.discovery().isDiallingUnknownMember()) {
            inquiries.add(inquiryOf.apply(Quorum.HOLDERS, null));
        }
        for (StateQuorum inquiry : inquiries) {
            if (inquiry.advance() == WaitStatus.MET) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        topic.cancel(version, wait.wake);
        topic.cancel(wait.wake);
        inquiries.forEach(StateQuorum::close);
    }
}
