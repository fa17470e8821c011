package io.fluxgossip.node.topic;

import io.fluxgossip.Member;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.store.Replica;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Lets the nodes that follow the converged state of one topic share their inquiries, so that a state costs a few
 * messages per node instead of one from each node to each other.
 *
 * <p>Each node that asks members whether they hold its state also offers to be the <i>collector</i>. A node uses the
 * offer with the highest hash, unless its own hash is higher:
 *
 * <ol>
 *   <li>It proves that the collector holds its state, and requests a collection ({@link Inquiry#COLLECTOR_CONFIRMS}).
 *   <li>The collector asks all members about its own state. One such <i>round</i> serves all requests that have arrived
 *       since the one before.
 *   <li>A member that holds the collector's state holds that of the requesting node too. That node asks the remaining
 *       members itself.
 * </ol>
 *
 * <p>So safety does not depend on who collects, or on there being only one collector. If the collector is late or gone,
 * or sees other members, all members remain to be asked.
 */
public final class SharedInquiries {

    /** A node with up to this many members, and a connection to each, asks them itself, which is faster. */
    private static final int MAX_MEMBERS_TO_ASK = 8;

    /** Time for which a round waits for members if writes are pushed, in addition to the windows of the mode. */
    private static final long PUSH_PATIENCE_MILLIS = 1_000;

    /** Number of exchange intervals for which a round waits for members if writes are not pushed. */
    private static final int PATIENCE_INTERVALS = 10;

    /** A node that has purged deletes younger than this does not collect: it may purge one that members still lack. */
    private static final long MIN_PURGED_AGE_MILLIS = 60_000;

    private final Loop loop;
    private final GossipCore core;
    private final Inquiries inquiries;
    private final Members members;
    private final String topic;
    private final Replica replica;
    private final int maxMembersToAsk;

    /** The members that have offered to collect. */
    private final Set<NodeId> offers = new HashSet<>();

    /** The latest request of each member. */
    private final Map<NodeId, Request> requests = new LinkedHashMap<>();

    /** The round that has started last, while the pause after its start lasts; otherwise null. */
    private @Nullable Round currentRound;

    /** Number of members for which a collector has answered at the last attempt. */
    private volatile int collectedCount;

    /** A request for a collection. Its sender repeats it until it has the answer, possibly over another route. */
    private static final class Request {
        private Effect.Asked message;

        /** The round that serves it; null while it waits for the next one. */
        private @Nullable Round round;

        /** Whether the round had started before the request arrived. */
        private boolean isLate;

        Request(Effect.Asked message) {
            this.message = message;
        }
    }

    public SharedInquiries(
            Loop loop,
            GossipCore core,
            Inquiries inquiries,
            Members members,
            String topic,
            Replica replica,
            int maxLinks) {
        this.loop = loop;
        this.core = core;
        this.inquiries = inquiries;
        this.members = members;
        this.topic = topic;
        this.replica = replica;
        this.maxMembersToAsk = Math.min(MAX_MEMBERS_TO_ASK, maxLinks);
    }

    /** Returns whether there are so many members to ask that a collector is worth its delay. Safe from any thread. */
    boolean isWorthwhileFor(int memberCount) {
        return memberCount > maxMembersToAsk;
    }

    // Using a collector

    /**
     * Emits the receipts that a collector has received for the present state of this node or a later one; none if this
     * node has to ask by itself. Any thread may subscribe, and it emits within the loop or on a timer.
     */
    Mono<Map<NodeId, Receipt>> collect() {
        return Mono.<Map<NodeId, Receipt>>create(sink -> {
                    Disposable.Composite resources = Disposables.composite();
                    sink.onDispose(resources);
                    loop.run(() -> askCollector(sink, resources));
                })
                .doOnNext(receipts -> collectedCount = receipts.size());
    }

    /**
     * Returns the minimum time between two inquiries of a stream. Only the members that this node asks itself count:
     * the rounds of a collector have their own pause, and a stream that added to it would miss every other round.
     * Safe from any thread.
     */
    long pauseOfStreamMillis() {
        return Inquiry.pauseMillis(members.presentCount() - collectedCount);
    }

    private void askCollector(MonoSink<Map<NodeId, Receipt>> sink, Disposable.Composite resources) {
        assert loop.isWithin();
        offers.removeIf(member -> !isAvailable(member));
        NodeId collector = offers.stream()
                .filter(member -> rank(member) > rank(loop.id()))
                .max(Comparator.comparingLong(this::rank))
                .orElse(null);
        if (collector == null || !isOpen()) {
            sink.success(Map.of());
            return;
        }
        Runnable giveUp = () -> loop.run(() -> {
            offers.remove(collector);
            sink.success(Map.of());
        });
        Inquiries.Waiter waiter = inquiries.create(topic, Inquiry.COLLECTOR_CONFIRMS, results -> {
            if (!results.collected().isEmpty()) {
                sink.success(results.collected());
            } else if (results.isSettled(collector)) {
                giveUp.run();
            }
        });
        waiter.setMembers(List.of(collector));
        Disposable timeout = loop.schedule(giveUp, 3 * (pauseMillis() + patienceMillis()));
        Disposable departure =
                members.revisions().filter(revision -> !isAvailable(collector)).subscribe(revision -> giveUp.run());
        Disposable all = Disposables.composite(timeout, departure, () -> loop.run(waiter::close));
        if (!resources.add(all)) {
            all.dispose();
        }
    }

    private long rank(NodeId node) {
        return Hashing.hash(Hashing.hash(topic), Hashing.hash(node));
    }

    private boolean isAvailable(NodeId id) {
        Member member = members.byName(id.name());
        return member != null
                && member.id().equals(id)
                && member.state() == MemberStatus.ALIVE
                && !members.isLeaving(member);
    }

    private boolean isOpen() {
        return core.isOpen(topic) && core.replica(topic) == replica;
    }

    private long pauseMillis() {
        return Inquiry.pauseMillis(members.presentCount());
    }

    /** Returns the time after which a member that lacks a write is late. */
    private long patienceMillis() {
        Mode mode = core.mode(topic);
        return mode.pushes()
                ? PUSH_PATIENCE_MILLIS + PATIENCE_INTERVALS * mode.window().toMillis()
                : PATIENCE_INTERVALS * mode.interval().toMillis();
    }

    // Being the collector

    /** Handles a member's offer to collect, or its request for a collection. */
    void onAsked(Effect.Asked asked) {
        assert loop.isWithin();
        NodeId member = asked.request().origin();
        if (asked.request().collection() == 0) {
            if (isAvailable(member) && !members.isObserver(member) && offers.add(member)) {
                offers.removeIf(other -> !isAvailable(other));
            }
        } else if (members.byName(member.name()) == null || hasPurgedRecently()) {
            answer(asked, Map.of());
        } else {
            onRequest(member, asked);
        }
    }

    private boolean hasPurgedRecently() {
        return replica.gcWatermark() >> Version.COUNTER_BITS > loop.now() - MIN_PURGED_AGE_MILLIS;
    }

    private void onRequest(NodeId member, Effect.Asked asked) {
        Request known = requests.get(member);
        if (known != null
                && known.message.request().collection() == asked.request().collection()) {
            known.message = asked;
            answer(known);
            return;
        }
        Request request = new Request(asked);
        requests.put(member, request);
        Round running = currentRound;
        if (running == null) {
            startRoundIfRequested();
        } else if (running.state.equals(replica.fingerprint())) {
            request.round = running;
            request.isLate = true;
            if (running.isFinished) {
                answer(request);
            }
        }
    }

    /** Called when no pause is in progress. */
    private void startRoundIfRequested() {
        assert loop.isWithin();
        currentRound = null;
        requests.entrySet().removeIf(request -> request.getValue().round != null && !isAvailable(request.getKey()));
        List<Request> waiting = requests.values().stream()
                .filter(request -> request.round == null)
                .toList();
        if (!waiting.isEmpty() && isOpen()) {
            Round round = new Round();
            currentRound = round;
            waiting.forEach(request -> request.round = round);
            loop.schedule(() -> loop.submit(this::startRoundIfRequested), pauseMillis());
            round.start();
        }
    }

    /**
     * Sends the result of a request's round, or else that it has to wait. An answer that the topic is not open is valid
     * only if it is younger than the request, so a late request then waits for the next round.
     */
    private void answer(Request request) {
        Round round = request.round;
        if (round == null || !round.isFinished) {
            answer(request.message, null);
        } else if (request.isLate && round.waiter.receipts().containsValue(Receipt.NOT_OPEN)) {
            request.round = null;
            request.isLate = false;
            if (currentRound == null) {
                startRoundIfRequested();
            }
        } else {
            answer(request.message, hasPurgedRecently() ? Map.of() : round.waiter.receipts());
        }
    }

    private void answer(Effect.Asked asked, @Nullable Map<NodeId, Receipt> receipts) {
        loop.submitInput(now -> isOpen() ? core.answerCollection(now, asked, receipts) : List.of());
    }

    /** One inquiry with all members that are alive. It ends when all have answered, or no further one does. */
    private final class Round {
        private final Fingerprint state = replica.fingerprint();
        private final Inquiries.Waiter waiter =
                inquiries.create(topic, Inquiry.MEMBER_HOLDS_OURS, results -> finishIfSettled());
        private Disposable timeout = Disposables.disposed();
        private final long patienceMillis = patienceMillis(); // The topic may be closed before the round ends.
        private boolean isFinished;

        void start() {
            checkProgressLater(0);
            waiter.setMembers(members.present().stream()
                    .filter(member -> member.state() == MemberStatus.ALIVE)
                    .map(Member::id)
                    .toList());
        }

        /** A round that is slow but advances goes on: all requesters asking by themselves would be slower still. */
        private void checkProgressLater(int heldBefore) {
            Runnable check = () -> {
                int held = Collections.frequency(waiter.receipts().values(), Receipt.HELD);
                if (held > heldBefore && !isFinished) {
                    checkProgressLater(held);
                } else {
                    finish();
                }
            };
            timeout = loop.schedule(() -> loop.submit(check), patienceMillis);
        }

        private void finishIfSettled() {
            if (waiter.receipts().values().stream()
                    .allMatch(receipt -> receipt == Receipt.HELD || receipt.isRefusal())) {
                finish();
            }
        }

        private void finish() {
            if (!isFinished) {
                isFinished = true;
                timeout.dispose();
                waiter.close();
                List.copyOf(requests.values()).stream()
                        .filter(request -> request.round == this)
                        .forEach(SharedInquiries.this::answer);
            }
        }
    }
}
