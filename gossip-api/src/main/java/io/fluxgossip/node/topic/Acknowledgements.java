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

/** Asks members whether they hold writes for which a caller waits. Used within the loop. */
public final class Acknowledgements {

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Inquiries inquiries;

    /** The waiting calls, by write. */
    private final Map<Write, List<Wait>> waits = new LinkedHashMap<>();

    private record Write(String topic, Version version) {}

    /**
     * The state of one member, as far as it is known.
     *
     * @param sinceContact time since its last message over a connection
     */
    record Known(Receipt receipt, Duration sinceContact) {}

    public Acknowledgements(Loop loop, GossipCore core, Connections connections, Inquiries inquiries) {
        this.inquiries = inquiries;
        this.loop = loop;
        this.core = core;
        this.connections = connections;
    }

    /** One write, and what is known of each member. */
    private final class Wait {
        private final Write write;
        private final Predicate<Collection<Receipt>> isEnough;
        private final FluxSink<Map<NodeId, Known>> sink;
        private final Map<NodeId, Receipt> receipts = new TreeMap<>();
        private boolean told;

        /** What ends with this wait. */
        private final Disposable.Composite parts = Disposables.composite();

        Wait(
                String topic,
                Version version,
                Predicate<Collection<Receipt>> isEnough,
                FluxSink<Map<NodeId, Known>> sink) {
            this.write = new Write(topic, version);
            this.isEnough = isEnough;
            this.sink = sink;
        }

        /** A member holds a write until it is gone, and then it does not count any more. */
        void note(NodeId member, Receipt receipt) {
            Receipt before = receipts.get(member);
            boolean isNews = before == Receipt.HELD
                    ? receipt == Receipt.GONE
                    : before != null && before != receipt && before != Receipt.GONE;
            if (isNews) {
                receipts.put(member, receipt);
                tellIfEnough();
            }
        }

        void tellIfEnough() {
            if (told || isEnough.test(receipts.values())) {
                tell();
            }
        }

        void tell() {
            told = true;
            Map<NodeId, Known> known = new TreeMap<>();
            receipts.forEach((member, receipt) ->
                    known.put(member, new Known(receipt, Duration.ofMillis(connections.sinceContactMillis(member)))));
            sink.next(known);
        }
    }

    /**
     * Asks these members whether they hold a write: emits what is known of each when that is enough, or the time is
     * over, and then whenever something else is known.
     *
     * @param here emits when this node holds the write or its successor
     * @param isEnough asked within the loop
     */
    Flux<Map<NodeId, Known>> seek(
            String topic,
            Version version,
            Collection<Member> members,
            Mono<Version> here,
            Predicate<Collection<Receipt>> isEnough,
            Duration longest) {
        return Flux.<Map<NodeId, Known>>create(
                        sink -> {
                            Wait wait = new Wait(topic, version, isEnough, sink);
                            sink.onDispose(() -> loop.run(() -> end(wait)));
                            loop.run(() -> begin(wait, members, here, longest));
                        },
                        FluxSink.OverflowStrategy.LATEST)
                .publishOn(loop.delivery(), 1);
    }

    private void begin(Wait wait, Collection<Member> members, Mono<Version> here, Duration longest) {
        if (loop.isClosed()) {
            wait.sink.error(new NodeClosedException(loop.id().toString()));
            return;
        }
        if (wait.parts.isDisposed()) {
            return;
        }
        members.forEach(member -> wait.receipts.put(member.id(), atFirst(member)));
        waits.computeIfAbsent(wait.write, first -> new ArrayList<>()).add(wait);
        ask(wait);
        if (isKeyUnknown(wait.write)) {
            wait.parts.add(here.onErrorComplete().subscribe(held -> loop.submit(() -> askAgain(wait))));
        }
        wait.tellIfEnough();
        loop.later(() -> loop.submit(wait::tell), longest.toMillis());
    }

    private void ask(Wait wait) {
        loop.carryOut(
                core.seek(loop.now(), wait.write.topic(), wait.write.version(), List.copyOf(wait.receipts.keySet())));
    }

    /** Without the key of a write, members cannot look for its successor. */
    private boolean isKeyUnknown(Write write) {
        Replica replica = core.isOpen(write.topic()) ? core.replica(write.topic()) : null;
        return replica != null
                && !replica.holdsEvents()
                && replica.held().keyOf(write.version()).isEmpty();
    }

    /** This node holds the write or its successor by now, so a member does if it holds the state of this node. */
    private void askAgain(Wait wait) {
        if (wait.parts.isDisposed()) {
            return;
        }
        if (!isKeyUnknown(wait.write)) {
            ask(wait);
            return;
        }
        Inquiries.Wait whole = inquiries.create(
                wait.write.topic(),
                Inquiry.MEMBER_HOLDS_OURS,
                results -> results.receipts().forEach((member, receipt) -> {
                    if (receipt == Receipt.HELD) {
                        wait.note(member, receipt);
                    }
                }));
        wait.parts.add(whole::end);
        whole.ask(wait.receipts.keySet());
    }

    private Receipt atFirst(Member member) {
        if (member.state() == MemberStatus.SUSPECTED) {
            return Receipt.SUSPECTED;
        }
        boolean isConnected = connections.sinceContactMillis(member.id()) < Long.MAX_VALUE;
        return isConnected ? Receipt.NO_ANSWER : Receipt.NOT_CONNECTED;
    }

    private void end(Wait wait) {
        wait.parts.dispose();
        List<Wait> ofWrite = waits.get(wait.write);
        if (ofWrite != null && ofWrite.remove(wait) && ofWrite.isEmpty()) {
            waits.remove(wait.write);
            core.seekNoMore(wait.write.topic(), wait.write.version());
        }
    }

    /** A member has answered. */
    public void received(Effect.Received received) {
        List.copyOf(waits.getOrDefault(new Write(received.topic(), received.version()), List.of()))
                .forEach(wait -> wait.note(received.member(), received.receipt()));
    }

    /** Returns a copy, since callers that have their answer remove themselves. */
    private List<Wait> all() {
        return waits.values().stream().flatMap(List::stream).toList();
    }

    /** A member that is suspected may still answer; one that is gone does not count any more. */
    public void memberChanged(Member member) {
        for (Wait wait : all()) {
            for (Map.Entry<NodeId, Receipt> known : new TreeMap<>(wait.receipts).entrySet()) {
                if (known.getKey().name().equals(member.name())) {
                    wait.note(known.getKey(), afterChange(known.getKey(), known.getValue(), member));
                }
            }
        }
    }

    private static Receipt afterChange(NodeId asked, Receipt known, Member member) {
        if (!member.id().equals(asked) || !member.isPresent()) {
            return Receipt.GONE;
        }
        if (member.state() == MemberStatus.SUSPECTED) {
            return Receipt.SUSPECTED;
        }
        return known == Receipt.SUSPECTED ? Receipt.NO_ANSWER : known;
    }

    /** The node is closed. */
    public void close() {
        List<Wait> left = all();
        waits.clear();
        left.forEach(wait -> wait.sink.error(new NodeClosedException(loop.id().toString())));
    }
}
