package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.Holders;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Asks members whether they hold a topic, for as long as its {@link Holders} need their answers.
 *
 * <p>The question is an exchange, which also tells the member that this node holds the topic, and transfers what
 * differs. Most members lack a topic that few hold, so an unconnected one is first asked through a relay, and is
 * dialled only if it holds the topic, or if many topics are in question.
 */
final class HolderSurvey {

    /** Number of topics about which one member is asked through relays at a time. */
    private static final int MAX_RELAYED_TOPICS = 4;

    private static final long MAX_RETRY_MILLIS = 16_000;

    private final CoreContext context;
    private final QuorumMembers quorumMembers;
    private final ConnectionPool links;
    private final WriteTransfer transfer;
    private final TaskScheduler scheduler;
    private final ReceiptRouter router;
    private final BiConsumer<NodeId, OpenTopic> onNotOpen;
    private final Map<NodeId, Questions> byMember = new HashMap<>();

    /** The topics that may need further questions. */
    private final Set<OpenTopic> updated = new LinkedHashSet<>();

    private final TaskScheduler.Task addQuestions;

    /** @param onNotOpen receives the answers through relays that a member does not have a topic open */
    HolderSurvey(
            CoreContext context,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            WriteTransfer transfer,
            TaskScheduler scheduler,
            ReceiptRouter router,
            BiConsumer<NodeId, OpenTopic> onNotOpen) {
        this.context = context;
        this.quorumMembers = quorumMembers;
        this.links = links;
        this.transfer = transfer;
        this.scheduler = scheduler;
        this.router = router;
        this.onNotOpen = onNotOpen;
        this.addQuestions = scheduler.task(this::addQuestions);
    }

    /** Returns the time without any answer after which these members have been tried over both routes. */
    long patienceMillis(List<NodeId> members) {
        return (ReceiptRouter.ATTEMPTS_PER_CYCLE + 2) * answerMillis(members);
    }

    long answerMillis(List<NodeId> members) {
        return members.stream().mapToLong(router::answerMillis).max().orElse(0);
    }

    /** Asks the members that a topic needs, at the end of this input. */
    void update(OpenTopic topic) {
        updated.add(topic);
        addQuestions.runSoon();
    }

    private void addQuestions() {
        for (OpenTopic topic : updated) {
            for (NodeId member : topic.holders().toAsk()) {
                byMember.computeIfAbsent(member, Questions::new).add(topic);
            }
        }
        updated.clear();
    }

    /** Stops asking a member that has said whether it holds a topic. */
    void onAnswered(NodeId member, OpenTopic topic) {
        Questions questions = byMember.get(member);
        if (questions != null) {
            questions.remove(topic);
        }
    }

    void onTopicClosed(OpenTopic topic) {
        updated.remove(topic);
        List.copyOf(byMember.values()).forEach(questions -> questions.remove(topic));
    }

    /** The open questions to one member. */
    private final class Questions {
        private final NodeId member;
        private final Set<OpenTopic> topics = new LinkedHashSet<>();
        private final Set<OpenTopic> unsent = new LinkedHashSet<>();
        private final Map<OpenTopic, ReceiptRouter.Question> relayed = new HashMap<>();
        private final TaskScheduler.Task send = scheduler.task(this::send);
        private final TaskScheduler.Task retry = scheduler.task(this::retry);
        private int retries;

        Questions(NodeId member) {
            this.member = member;
        }

        void add(OpenTopic topic) {
            if (topics.add(topic)) {
                unsent.add(topic);
                send.runSoon();
            }
        }

        void remove(OpenTopic topic) {
            topics.remove(topic);
            unsent.remove(topic);
            Optional.ofNullable(relayed.remove(topic)).ifPresent(ReceiptRouter.Question::close);
            if (topics.isEmpty()) {
                send.cancel();
                retry.cancel();
                byMember.remove(member);
            }
        }

        private void send() {
            boolean usesRelays = !links.isConnected(member)
                    && topics.size() <= MAX_RELAYED_TOPICS
                    && quorumMembers.present().contains(member);
            for (OpenTopic topic : unsent) {
                if (usesRelays) {
                    relayed.computeIfAbsent(topic, this::newQuestion).send();
                } else {
                    transfer.compare(member, topic);
                }
            }
            unsent.clear();
            int doublings = Math.clamp(retries + 2 - ReceiptRouter.ATTEMPTS_PER_CYCLE, 0, Byte.SIZE);
            retry.runAt(context.nowMillis() + Math.min(MAX_RETRY_MILLIS, router.answerMillis(member) << doublings));
        }

        private ReceiptRouter.Question newQuestion(OpenTopic topic) {
            ReceiptRequest request = new ReceiptRequest(router.nextNumber(), topic.name(), context.self(), 0);
            return router.new Question(member, topic, request, answer -> onAnswer(topic, answer.receipt()));
        }

        private void onAnswer(OpenTopic topic, Receipt receipt) {
            if (receipt == Receipt.NOT_OPEN) {
                onNotOpen.accept(member, topic);
            } else {
                transfer.compare(member, topic);
            }
        }

        private void retry() {
            retries++;
            topics.stream()
                    .filter(topic -> !topic.holders().needsQuestion(member))
                    .toList()
                    .forEach(this::remove);
            if (!topics.isEmpty()) {
                unsent.addAll(topics);
                send();
            }
        }
    }
}
