package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks members whether they hold the writes for which callers wait. For each history one question is open per member.
 * It lists the keys of these writes, and its answer applies to the listed writes only.
 */
public final class Receipts {

    /** Time after which an unanswered question is repeated, since answers may be lost. It doubles each time. */
    private static final long FIRST_RETRY_MILLIS = 1_000;

    /** Longest time between two repetitions. */
    private static final long MAX_RETRY_MILLIS = 16_000;

    private final CoreContext context;
    private final Topics topics;
    private final Outbox outbox;
    private final QuestionRoutes routes;
    private final Map<NodeId, Map<History, Sought>> sought = new TreeMap<>();
    private boolean armed;

    private record History(String topic, NodeId origin) {}

    /** The writes of one history that one member has not confirmed. */
    private static final class Sought {
        /** The hashes of their keys, by timestamp. */
        private final NavigableMap<Long, Long> keys = new TreeMap<>();

        /** The question that is under way; null if none is. */
        private @Nullable ReceiptRequest asked;

        /** For each timestamp that the question is about, the index of the listed write that stands for it. */
        private final Map<Long, Integer> listed = new LinkedHashMap<>();

        /** Whether the member has refused a write of the question, so that later writes must not wait for it. */
        private boolean refused;

        private boolean addedSinceAsked;
        private long askedMillis;
        private long pauseMillis;
    }

    public Receipts(CoreContext context, Topics topics, Outbox outbox, QuestionRoutes routes) {
        this.context = context;
        this.topics = topics;
        this.outbox = outbox;
        this.routes = routes;
    }

    /** A caller wants to know whether these members hold a write. */
    public void seek(String topic, Version version, Collection<NodeId> members) {
        History history = new History(topic, version.origin());
        OpenTopic open = topics.find(topic);
        long keyHash = open == null
                ? HashedWrite.UNKNOWN_KEY
                : open.replica().held().keyOf(version).orElse(HashedWrite.UNKNOWN_KEY);
        for (NodeId member : members) {
            Sought writes = sought.computeIfAbsent(member, first -> new LinkedHashMap<>())
                    .computeIfAbsent(history, first -> new Sought());
            writes.keys.merge(
                    version.timestamp(), keyHash, (known, now) -> now == HashedWrite.UNKNOWN_KEY ? known : now);
            writes.pauseMillis = FIRST_RETRY_MILLIS;
            writes.addedSinceAsked = true;
            if (writes.refused) {
                writes.asked = null;
            }
            outbox.wake(member);
        }
        arm();
    }

    /** No caller waits for this write any more. */
    public void seekNoMore(String topic, Version version) {
        History history = new History(topic, version.origin());
        List.copyOf(sought.keySet()).forEach(member -> forget(member, history, version.timestamp()));
    }

    private void arm() {
        if (!armed && !sought.isEmpty()) {
            armed = true;
            context.arm(new Timer.ReceiptReview(), FIRST_RETRY_MILLIS);
        }
    }

    /** Repeats the questions whose time is over. */
    public void review() {
        armed = false;
        sought.forEach((member, ofMember) -> ofMember.values().forEach(writes -> {
            if (context.nowMillis() - writes.askedMillis >= writes.pauseMillis) {
                writes.asked = null;
                writes.pauseMillis = Math.min(MAX_RETRY_MILLIS, 2 * writes.pauseMillis);
                outbox.wake(member);
            }
        }));
        arm();
    }

    /** A connection has ended, and with it what was asked on it. */
    void gone(NodeId peer) {
        sought.getOrDefault(peer, Map.of()).values().forEach(writes -> writes.asked = null);
    }

    /** Whether a caller waits for an answer. */
    public boolean isWaiting() {
        return !sought.isEmpty();
    }

    /** Returns the next question about writes whose pushes have been sent; null if there is none. */
    public Message.@Nullable Notice next(PeerLink link) {
        if (sought.isEmpty()) {
            return null;
        }
        for (Map.Entry<History, Sought> next :
                sought.getOrDefault(link.peer(), Map.of()).entrySet()) {
            Sought writes = next.getValue();
            long sent = sentUpTo(link, next.getKey());
            if (writes.asked == null && sent >= writes.keys.firstKey()) {
                writes.asked = question(next.getKey(), writes, sent, KeyComparison.listBytes(context, link));
                writes.askedMillis = context.nowMillis();
                writes.refused = false;
                writes.addedSinceAsked = false;
                return writes.asked;
            }
        }
        return null;
    }

    /** Lists the oldest writes. If not all fit, the newest write of a key stands for the earlier ones. */
    private ReceiptRequest question(History history, Sought writes, long sent, int bytes) {
        int room = bytes / HashedWrite.BYTES;
        OpenTopic topic = topics.find(history.topic());
        List<HashedWrite> list = new ArrayList<>();
        Map<Long, Integer> indexOfKey = new HashMap<>();
        long upTo = 0;
        writes.listed.clear();
        for (Map.Entry<Long, Long> next : writes.keys.headMap(sent, true).entrySet()) {
            long keyHash = next.getValue();
            boolean isShared = writes.keys.size() > room && keyHash != HashedWrite.UNKNOWN_KEY;
            int index = isShared ? indexOfKey.computeIfAbsent(keyHash, first -> list.size()) : list.size();
            if (index == room) {
                break;
            }
            upTo = next.getKey();
            Version version = new Version(upTo, history.origin());
            HashedWrite write = topic == null
                    ? new HashedWrite(keyHash, version, false)
                    : topic.replica().held().named(keyHash, version);
            if (index == list.size()) {
                list.add(write);
            } else {
                list.set(index, write);
            }
            writes.listed.put(upTo, index);
        }
        return new ReceiptRequest(routes.nextNumber(), history.topic(), history.origin(), upTo, list, null, null);
    }

    /** Returns how far a history has been pushed over a link; without a limit if no push is waiting. */
    private long sentUpTo(PeerLink link, History history) {
        if (!topics.contains(history.topic())) {
            return Long.MAX_VALUE;
        }
        long watermark = topics.get(history.topic()).replica().watermark(history.origin());
        long told = link.pushes().toldUpTo(history.topic(), history.origin(), watermark);
        return told == watermark ? Long.MAX_VALUE : told;
    }

    /** Reads an answer. One to a question that is not under way is ignored. */
    void answered(NodeId peer, ReceiptAnswer answer) {
        for (Map.Entry<History, Sought> next :
                sought.getOrDefault(peer, Map.of()).entrySet()) {
            Sought writes = next.getValue();
            if (writes.asked != null && writes.asked.number() == answer.number()) {
                answered(peer, next.getKey(), writes, answer);
                return;
            }
        }
    }

    private void answered(NodeId peer, History history, Sought writes, ReceiptAnswer answer) {
        KeyFindings found = answer.keys();
        BitSet lacking = found == null ? new BitSet() : found.marked();
        writes.listed.forEach((timestamp, index) -> {
            if (writes.keys.containsKey(timestamp)) {
                Receipt receipt = timestamp <= answer.held() && !lacking.get(index) ? Receipt.HELD : answer.receipt();
                context.add(
                        new Effect.Received(peer, history.topic(), new Version(timestamp, history.origin()), receipt));
                if (receipt == Receipt.HELD) {
                    forget(peer, history, timestamp);
                }
            }
        });
        writes.refused = answer.receipt().isRefusal();
        if (isAnotherQuestionDue(writes)) {
            writes.asked = null;
            outbox.wake(peer);
        }
    }

    /** Whether a write that was not listed is the oldest now, or would wait behind a refused one without need. */
    private static boolean isAnotherQuestionDue(Sought writes) {
        return !writes.keys.isEmpty()
                && (!writes.listed.containsKey(writes.keys.firstKey()) || (writes.refused && writes.addedSinceAsked));
    }

    private void forget(NodeId peer, History history, long timestamp) {
        Map<History, Sought> ofPeer = sought.getOrDefault(peer, Map.of());
        Sought writes = ofPeer.get(history);
        if (writes != null && writes.keys.remove(timestamp) != null && writes.keys.isEmpty()) {
            ofPeer.remove(history);
            if (ofPeer.isEmpty()) {
                sought.remove(peer);
            }
        }
    }
}
