package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;

/**
 * Lets a topic show the owned values of a member that has returned, when this node holds what that member holds. The
 * member may have removed them while it was disconnected.
 */
final class ReturningOwners {

    private final TopicWaits waits;
    private final OpenTopic topic;
    private final QuorumMembers quorumMembers;
    private final TaskScheduler.Task task;
    private final Poll poll;

    ReturningOwners(TopicWaits waits, QuorumMembers quorumMembers, TaskScheduler scheduler, StateInquiries states) {
        this.waits = waits;
        this.topic = waits.open;
        this.quorumMembers = quorumMembers;
        this.task = scheduler.task(this::advance);
        this.poll = states.poll(waits, InquiryDirection.WE_HOLD_MEMBERS, task::runSoon);
    }

    /** An answer from before a further absence of its member does not count. */
    void onMembersChanged() {
        poll.forget(member -> !quorumMembers.present().contains(member));
        task.runSoon();
    }

    /** A topic that is not ready catches up anyway, and observers answer no inquiries. */
    private void advance() {
        for (NodeId owner : topic.awaitedOwners()) {
            boolean canAsk =
                    topic.state() == TopicState.READY && quorumMembers.present().contains(owner);
            Receipt receipt = canAsk ? poll.ask(owner) : Receipt.GONE;
            if (receipt == Receipt.HELD || receipt.isRefusal()) {
                topic.showValuesOf(owner);
                waits.wakeWaiting();
            }
        }
        List<NodeId> awaited = topic.awaitedOwners();
        poll.forget(member -> !awaited.contains(member));
    }

    boolean isDone() {
        return poll.answers.isEmpty() && topic.awaitedOwners().isEmpty();
    }

    void close() {
        task.cancel();
        poll.close();
    }
}
