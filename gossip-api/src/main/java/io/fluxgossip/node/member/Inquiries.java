package io.fluxgossip.node.member;

import io.fluxgossip.Member;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Inquiry;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The callers that wait for an {@link Inquiry} about the whole state of a topic. Used within the loop. */
public final class Inquiries {

    private final Loop loop;
    private final GossipCore core;
    private final Map<Subject, Set<Wait>> waits = new HashMap<>();
    private final AtomicLong tickets = new AtomicLong();

    private record Subject(String topic, Inquiry inquiry) {}

    public Inquiries(Loop loop, GossipCore core) {
        this.loop = loop;
        this.core = core;
    }

    /**
     * From any thread: creates a wait. Its results apply to the state at this moment, or at a later one.
     *
     * @param listener called within the loop when the result for a member has changed
     */
    public Wait create(String topic, Inquiry inquiry, Consumer<Wait> listener) {
        return new Wait(new Subject(topic, inquiry), listener);
    }

    public void received(Effect.Inquired result) {
        for (Wait wait : List.copyOf(waits.getOrDefault(new Subject(result.topic(), result.inquiry()), Set.of()))) {
            Receipt before =
                    result.ticket() < wait.ticket ? null : wait.receipts.replace(result.member(), result.receipt());
            if (before != null && before != result.receipt()) {
                wait.listener.accept(wait);
            }
        }
    }

    /** The core forgets its questions to a member that has failed, so they are asked again if it returns. */
    public void memberChanged(Member member) {
        if (member.isPresent()) {
            waits.values().stream()
                    .flatMap(Set::stream)
                    .filter(wait -> wait.receipts.containsKey(member.id()))
                    .toList()
                    .forEach(wait -> wait.inquire(List.of(member.id())));
        }
    }

    /** One caller, which has to {@link #end} it. */
    public final class Wait {
        private final Subject subject;
        private final Consumer<Wait> listener;
        private final long ticket = tickets.incrementAndGet();
        private final Map<NodeId, Receipt> receipts = new TreeMap<>();
        private boolean ended;

        private Wait(Subject subject, Consumer<Wait> listener) {
            this.subject = subject;
            this.listener = listener;
        }

        /** Waits for exactly these members from here on. Results that they have given already are kept. */
        public void ask(Collection<NodeId> members) {
            receipts.keySet().retainAll(new HashSet<>(members));
            List<NodeId> added = members.stream()
                    .filter(member -> !receipts.containsKey(member))
                    .toList();
            added.forEach(member -> receipts.put(member, Receipt.NO_ANSWER));
            if (!ended && !added.isEmpty()) {
                waits.computeIfAbsent(subject, first -> new LinkedHashSet<>()).add(this);
                inquire(added);
            }
        }

        /** The core is called as an input of its own, since a caller may be carrying out effects. */
        private void inquire(List<NodeId> members) {
            loop.input(now -> ended || !core.isOpen(subject.topic())
                    ? List.of()
                    : core.inquire(now, subject.topic(), subject.inquiry(), ticket, members));
        }

        /** Returns the result so far for each member. */
        public Map<NodeId, Receipt> receipts() {
            return Collections.unmodifiableMap(receipts);
        }

        /** Whether the inquiry has succeeded with this member, or cannot succeed. */
        public boolean isSettled(NodeId member) {
            Receipt receipt = receipts.getOrDefault(member, Receipt.NO_ANSWER);
            return receipt == Receipt.HELD || receipt.isRefusal();
        }

        public void end() {
            ended = true;
            Set<Wait> others = waits.get(subject);
            if (others != null && others.remove(this) && others.isEmpty()) {
                waits.remove(subject);
                core.inquireNoMore(subject.topic(), subject.inquiry());
            }
        }
    }
}
