package io.fluxgossip.node.topic;

import io.fluxgossip.Member;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * Collects the answers of members to the question whether they hold a single write. {@link WriteReceipts} uses it for
 * {@code whenHeldBy} and {@code explain}. A node has one instance for all topics.
 *
 * <p>The core sends the questions, and reports each answer as a {@link Receipt}. This class keeps the latest receipt of
 * each member for each waiting call, and corrects it when the member is suspected, fails, leaves or restarts.
 *
 * <p>A member also holds a write if it holds its <i>successor</i>, a newer write to the same key. To check that, the
 * member needs the key, which this node cannot name unless it holds the write itself. In that case the question is
 * repeated when the write has arrived. If only a successor has arrived, the whole state of the topic is compared.
 */
public final class Acknowledgements {

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Inquiries inquiries;

    private final Map<Write, List<Waiter>> waitersByWrite = new LinkedHashMap<>();

    private record Write(String topic, Version version) {}

    /**
     * The latest receipt of one member for one write.
     *
     * @param sinceContact time since the member's last message; {@code Long.MAX_VALUE} ms if it is not connected
     */
    record MemberReceipt(Receipt receipt, Duration sinceContact) {}

    public Acknowledgements(Loop loop, GossipCore core, Connections connections, Inquiries inquiries) {
        this.inquiries = inquiries;
        this.loop = loop;
        this.core = core;
        this.connections = connections;
    }

    /** One subscription to {@link #watchReceipts}, with the receipts that it has collected. */
    private final class Waiter {
        private final Write write;
        private final Predicate<Collection<Receipt>> isEnough;
        private final FluxSink<Map<NodeId, MemberReceipt>> sink;
        private final Map<NodeId, Receipt> receipts = new TreeMap<>();

        /** After the first element, each change is emitted without testing {@link #isEnough}. */
        private boolean hasEmitted;

        /** Work started for this waiter. It is disposed when the subscription ends, which marks the waiter as done. */
        private final Disposable.Composite resources = Disposables.composite();

        Waiter(
                String topic,
                Version version,
                Predicate<Collection<Receipt>> isEnough,
                FluxSink<Map<NodeId, MemberReceipt>> sink) {
            this.write = new Write(topic, version);
            this.isEnough = isEnough;
            this.sink = sink;
        }

        /** Records the receipt of a member that was asked. Only GONE can replace HELD, and GONE is final. */
        void updateReceipt(NodeId member, Receipt receipt) {
            Receipt previous = receipts.get(member);
            boolean wasAsked = previous != null;
            boolean isReplaceable = previous == Receipt.HELD ? receipt == Receipt.GONE : previous != Receipt.GONE;
            if (wasAsked && isReplaceable && previous != receipt) {
                receipts.put(member, receipt);
                emitIfEnough();
            }
        }

        void emitIfEnough() {
            if (hasEmitted || isEnough.test(receipts.values())) {
                emit();
            }
        }

        void emit() {
            hasEmitted = true;
            Map<NodeId, MemberReceipt> byMember = new TreeMap<>();
            receipts.forEach((member, receipt) -> byMember.put(
                    member, new MemberReceipt(receipt, Duration.ofMillis(connections.millisSinceLastMessage(member)))));
            sink.next(byMember);
        }
    }

    /**
     * Asks members whether they hold a write, and emits the receipts of all of them on a thread for subscribers. The
     * first element is emitted when {@code isEnough} accepts the receipts, or after {@code maxWait}; a further one
     * follows each change. The stream never completes, and fails when the node is closed. Any thread may subscribe.
     *
     * @param heldLocally emits when this node holds the write or its successor
     * @param isEnough is called within the loop
     */
    Flux<Map<NodeId, MemberReceipt>> watchReceipts(
            String topic,
            Version version,
            Collection<Member> members,
            Mono<Version> heldLocally,
            Predicate<Collection<Receipt>> isEnough,
            Duration maxWait) {
        return Flux.<Map<NodeId, MemberReceipt>>create(
                        sink -> {
                            Waiter waiter = new Waiter(topic, version, isEnough, sink);
                            sink.onDispose(() -> loop.run(() -> unregister(waiter)));
                            loop.run(() -> register(waiter, members, heldLocally, maxWait));
                        },
                        FluxSink.OverflowStrategy.LATEST)
                .publishOn(loop.delivery(), 1);
    }

    private void register(Waiter waiter, Collection<Member> members, Mono<Version> heldLocally, Duration maxWait) {
        assert loop.isWithin();
        if (loop.isClosed()) {
            waiter.sink.error(new NodeClosedException(loop.id().toString()));
            return;
        }
        if (waiter.resources.isDisposed()) {
            return;
        }
        members.forEach(member -> waiter.receipts.put(member.id(), initialReceipt(member)));
        waitersByWrite.computeIfAbsent(waiter.write, write -> new ArrayList<>()).add(waiter);
        requestReceipts(waiter);
        if (isKeyUnknown(waiter.write)) {
            waiter.resources.add(
                    heldLocally.onErrorComplete().subscribe(held -> loop.submit(() -> onHeldLocally(waiter))));
        }
        waiter.emitIfEnough();
        waiter.resources.add(loop.schedule(() -> loop.submit(waiter::emit), maxWait.toMillis()));
    }

    private void requestReceipts(Waiter waiter) {
        Write write = waiter.write;
        loop.perform(core.requestReceipts(
                loop.now(), write.topic(), write.version(), List.copyOf(waiter.receipts.keySet())));
    }

    /** Returns whether this node cannot name the key of a write. Events have no successors, so they need no key. */
    private boolean isKeyUnknown(Write write) {
        Replica replica = core.isOpen(write.topic()) ? core.replica(write.topic()) : null;
        return replica != null
                && !replica.holdsEvents()
                && replica.heldWrites().keyHashOf(write.version()).isEmpty();
    }

    /**
     * Asks the members again, with the key, if the write itself has arrived. Otherwise this node holds a successor, so
     * each member that holds the whole state of this node holds the write as well.
     */
    private void onHeldLocally(Waiter waiter) {
        if (waiter.resources.isDisposed()) {
            return;
        }
        if (!isKeyUnknown(waiter.write)) {
            requestReceipts(waiter);
            return;
        }
        Inquiries.Waiter stateInquiry = inquiries.create(
                waiter.write.topic(),
                Inquiry.MEMBER_HOLDS_OURS,
                results -> results.receipts().forEach((member, receipt) -> {
                    if (receipt == Receipt.HELD) {
                        waiter.updateReceipt(member, receipt);
                    }
                }));
        waiter.resources.add(stateInquiry::close);
        stateInquiry.setMembers(waiter.receipts.keySet());
    }

    /** Returns the receipt that stands for a member until it answers. */
    private Receipt initialReceipt(Member member) {
        if (member.state() == MemberStatus.SUSPECTED) {
            return Receipt.SUSPECTED;
        }
        boolean isConnected = connections.millisSinceLastMessage(member.id()) < Long.MAX_VALUE;
        return isConnected ? Receipt.NO_ANSWER : Receipt.NOT_CONNECTED;
    }

    /** Removes a waiter. The core stops asking about a write when its last waiter is removed. */
    private void unregister(Waiter waiter) {
        assert loop.isWithin();
        waiter.resources.dispose();
        List<Waiter> waiters = waitersByWrite.get(waiter.write);
        boolean wasLastWaiter = waiters != null && waiters.remove(waiter) && waiters.isEmpty();
        if (wasLastWaiter) {
            waitersByWrite.remove(waiter.write);
            core.cancelReceipts(waiter.write.topic(), waiter.write.version());
        }
    }

    /** Passes the answer of a member to the calls that wait for that write. */
    public void onReceipt(Effect.Received answer) {
        assert loop.isWithin();
        List.copyOf(waitersByWrite.getOrDefault(new Write(answer.topic(), answer.version()), List.of()))
                .forEach(waiter -> waiter.updateReceipt(answer.member(), answer.receipt()));
    }

    /** Returns a copy, since a waiter may be removed as soon as it has emitted. */
    private List<Waiter> allWaiters() {
        return waitersByWrite.values().stream().flatMap(List::stream).toList();
    }

    /** Corrects the receipts of a member that is suspected, has recovered, or has failed, left or restarted. */
    public void onMemberChanged(Member member) {
        assert loop.isWithin();
        for (Waiter waiter : allWaiters()) {
            for (Map.Entry<NodeId, Receipt> receipt : new TreeMap<>(waiter.receipts).entrySet()) {
                NodeId asked = receipt.getKey();
                if (asked.name().equals(member.name())) {
                    waiter.updateReceipt(asked, receiptAfterChange(asked, receipt.getValue(), member));
                }
            }
        }
    }

    private static Receipt receiptAfterChange(NodeId asked, Receipt previous, Member member) {
        boolean hasRestarted = !member.id().equals(asked);
        if (hasRestarted || !member.isPresent()) {
            return Receipt.GONE;
        }
        if (member.state() == MemberStatus.SUSPECTED) {
            return Receipt.SUSPECTED;
        }
        return previous == Receipt.SUSPECTED ? Receipt.NO_ANSWER : previous;
    }

    /** Fails all waiting calls, because the node is closed. */
    public void close() {
        assert loop.isWithin();
        List<Waiter> remaining = allWaiters();
        waitersByWrite.clear();
        remaining.forEach(
                waiter -> waiter.sink.error(new NodeClosedException(loop.id().toString())));
    }
}
