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

/**
 * Runs inquiries for the parts of a node that wait for them: readiness, handover, converged states and
 * acknowledgements. An {@link Inquiry} compares the whole state of a topic with that of a member, and shows either that
 * the member holds all that this node holds, or the reverse. The core performs it, and reports a {@link Receipt} for
 * each member.
 *
 * <p>Each caller has a {@link Waiter}. Callers with the same topic and direction share the messages of the core. A
 * result that was determined before a caller arrived is too old for it, so each caller draws a <i>ticket</i>, an
 * increasing number. The core reports each result with a ticket, and the result applies to the callers with that ticket
 * or a lower one.
 */
public final class Inquiries {

    private final Loop loop;
    private final GossipCore core;
    private final Map<Subject, Set<Waiter>> waiters = new HashMap<>();
    private final AtomicLong lastTicket = new AtomicLong();

    private record Subject(String topic, Inquiry inquiry) {}

    public Inquiries(Loop loop, GossipCore core) {
        this.loop = loop;
        this.core = core;
    }

    /**
     * Creates a waiter, whose results apply to the state at this moment or a later one. Nothing is sent before {@link
     * Waiter#setMembers} is called. Safe from any thread.
     *
     * @param listener called within the loop when the result for a member has changed
     */
    public Waiter create(String topic, Inquiry inquiry, Consumer<Waiter> listener) {
        return new Waiter(new Subject(topic, inquiry), listener);
    }

    /** Passes a result of the core to the waiters that wait for this member, unless it is too old for them. */
    public void onResult(Effect.Inquired result) {
        assert loop.isWithin();
        Subject subject = new Subject(result.topic(), result.inquiry());
        for (Waiter waiter : List.copyOf(waiters.getOrDefault(subject, Set.of()))) {
            boolean isTooOld = result.ticket() < waiter.ticket;
            boolean isDelayOfLaterState = (result.receipt() == Receipt.BEHIND || result.receipt() == Receipt.GAP)
                    && waiter.receipts.get(result.member()) == Receipt.HELD;
            Receipt previous =
                    isTooOld || isDelayOfLaterState ? null : waiter.receipts.replace(result.member(), result.receipt());
            if (previous != null && previous != result.receipt()) {
                waiter.collected = result.collected();
                waiter.listener.accept(waiter);
            }
        }
    }

    /** Asks a member again that is up after a change, since the core discards its questions to a member that fails. */
    public void onMemberChanged(Member member) {
        assert loop.isWithin();
        if (member.isPresent()) {
            waiters.values().stream()
                    .flatMap(Set::stream)
                    .filter(waiter -> waiter.receipts.containsKey(member.id()))
                    .toList()
                    .forEach(waiter -> waiter.inquire(List.of(member.id())));
        }
    }

    /** The inquiry of one caller, with the results so far. The caller must {@link #close} it. */
    public final class Waiter {
        private final Subject subject;
        private final Consumer<Waiter> listener;
        private final long ticket = lastTicket.incrementAndGet();
        private final Map<NodeId, Receipt> receipts = new TreeMap<>();
        private Map<NodeId, Receipt> collected = Map.of();
        private boolean isClosed;

        private Waiter(Subject subject, Consumer<Waiter> listener) {
            this.subject = subject;
            this.listener = listener;
        }

        /** Sets the members to wait for. New ones are asked, and those that remain keep their results. */
        public void setMembers(Collection<NodeId> members) {
            assert loop.isWithin();
            receipts.keySet().retainAll(new HashSet<>(members));
            List<NodeId> added = members.stream()
                    .filter(member -> !receipts.containsKey(member))
                    .toList();
            added.forEach(member -> receipts.put(member, Receipt.NO_ANSWER));
            if (!isClosed && !receipts.isEmpty()) {
                waiters.computeIfAbsent(subject, absent -> new LinkedHashSet<>())
                        .add(this);
            }
            if (!added.isEmpty()) {
                inquire(added);
            }
        }

        /** Sets the result for a member that is known from elsewhere, so that {@link #setMembers} does not ask it. */
        public void assume(NodeId member, Receipt receipt) {
            assert loop.isWithin();
            receipts.put(member, receipt);
        }

        /** Returns the receipts of all members for which a collector has answered; empty until it has. */
        public Map<NodeId, Receipt> collected() {
            return collected;
        }

        /** Calls the core in a separate input, since the caller may be performing the effects of the current one. */
        private void inquire(List<NodeId> members) {
            loop.submitInput(now -> isClosed || !core.isOpen(subject.topic())
                    ? List.of()
                    : core.inquire(now, subject.topic(), subject.inquiry(), ticket, members));
        }

        /** Returns the latest result for each member: HELD after success, and NO_ANSWER before the first result. */
        public Map<NodeId, Receipt> receipts() {
            return Collections.unmodifiableMap(receipts);
        }

        /** Returns whether the inquiry has succeeded with this member, or cannot succeed. */
        public boolean isSettled(NodeId member) {
            Receipt receipt = receipts.getOrDefault(member, Receipt.NO_ANSWER);
            return receipt == Receipt.HELD || receipt.isRefusal();
        }

        /** Stops waiting. The core stops the inquiry when no waiter with the same topic and direction is left. */
        public void close() {
            assert loop.isWithin();
            isClosed = true;
            Set<Waiter> subjectWaiters = waiters.get(subject);
            boolean wasLastWaiter = subjectWaiters != null && subjectWaiters.remove(this) && subjectWaiters.isEmpty();
            if (wasLastWaiter) {
                waiters.remove(subject);
                core.cancelInquiry(subject.topic(), subject.inquiry());
            }
        }
    }
}
