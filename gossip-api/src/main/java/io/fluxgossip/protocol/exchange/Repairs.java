package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.link.StateChecks.Check;
import io.fluxgossip.protocol.link.StateChecks.Told;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.HashedOrigins;
import io.fluxgossip.protocol.sketch.StateSketching;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Finds peers whose state differs from their digest, and makes both nodes equal: with a sketch of the state if little
 * differs, and with the complete state otherwise.
 */
public record Repairs(CoreContext context, ExchangeSender exchanges, StateFetcher stateFetcher) {

    // Finding

    /** A peer has sent its digest, and the sum of its state as in {@link DigestResponse.Differs}. */
    void told(PeerLink link, OpenTopic topic, Digest digest, int state) {
        Check check = link.states().of(topic.name());
        review(link, topic, check);
        check.tell(state == 0 || topic.replica().lacksMore() ? null : new Told(digest, state));
        review(link, topic, check);
    }

    /** A peer's digest is this node's, and its state is another one. */
    void diverged(PeerLink link, OpenTopic topic, int state) {
        told(link, topic, topic.replica().digest(), state);
    }

    /** This node has received more: digests that peers have sent may be comparable now. */
    void review(PeerLink link, OpenTopic topic) {
        Check check = link.hasRepairs() ? link.states().find(topic.name()) : null;
        if (check != null) {
            review(link, topic, check);
        }
    }

    private void review(PeerLink link, OpenTopic topic, Check check) {
        Told told = check.told();
        if (told == null || !topic.replica().peerStates().covers(told.digest())) {
            return;
        }
        check.tell(null);
        OptionalLong expected = topic.replica().peerStates().sum(told.digest());
        if (expected.isPresent()
                && check.note(told.state() - OpenTopic.comparable(expected.getAsLong()))
                && !isComing(check)) {
            context.count(Counter.DIVERGENCES, 1);
            begin(link, topic, check, told);
        }
    }

    private static boolean isComing(Check check) {
        StateSketching sketch = check.sketch();
        return sketch != null && !sketch.isDecoded();
    }

    // Comparing

    private void begin(PeerLink link, OpenTopic topic, Check check, Told told) {
        SketchKey key = newKey();
        long upTo = Math.min(topic.replica().peerStates().sharedUpTo(told.digest()), context.latest());
        StateSketching sketch = new StateSketching(topic.name(), key, upTo, topic.replica());
        check.begin(sketch);
        context.add(new Effect.Stream(link.peer(), sketch.request()));
    }

    /** The next stretch of a sketch of a peer's state. */
    void symbols(PeerLink link, OpenTopic topic, Message.StateSymbols symbols) {
        Check check = link.states().find(topic.name());
        StateSketching sketch = check == null ? null : check.sketch();
        if (check == null || sketch == null || sketch.isDecoded()) {
            return;
        }
        boolean goesOn = sketch.add(symbols) && !symbols.last();
        if (sketch.isDecoded()) {
            check.ask(topic.name(), sketch.request().key(), sketch.theirs(), sketch.ours());
            check.end();
        } else if (!goesOn || sketch.isHopeless()) {
            check.end();
            stateFetcher.stream(link, topic, Digest.EMPTY);
        }
    }

    /** The stream broke off; another comparison may follow. */
    public void breakOff(PeerLink link, String topic) {
        Check check = link.states().find(topic);
        if (check != null) {
            check.end();
        }
    }

    // Making equal

    /** Asks for what a comparison has shown, if the peer owes no answer. */
    void goOn(PeerLink link) {
        if (!link.hasRepairs()) {
            return;
        }
        for (Check check : link.states().waiting()) {
            DigestRequest.Writes next = check.nextRequest();
            if (next != null && exchanges.ask(link, List.of(next))) {
                check.takeRequest();
            }
        }
    }

    /** A peer has sent its whole state, and these were not in it: whether they count is for the peer to say. */
    void offer(PeerLink link, OpenTopic topic, List<Entry> lacking) {
        SketchKey key = newKey();
        HashedOrigins origins = new HashedOrigins(key, topic.replica());
        List<HashedVersion> offered = lacking.stream()
                .map(entry -> origins.version(entry.origin(), entry.timestamp()))
                .toList();
        link.states().of(topic.name()).ask(topic.name(), key, List.of(), offered);
    }

    /** Requests writes by version, as many as fit into one request, unless such a request is waiting already. */
    void request(PeerLink link, OpenTopic topic, List<Version> versions) {
        if (versions.isEmpty() || link.states().of(topic.name()).nextRequest() != null) {
            return;
        }
        SketchKey key = newKey();
        HashedOrigins origins = new HashedOrigins(key, topic.replica());
        List<HashedVersion> wanted = versions.stream()
                .limit(DigestRequest.Writes.MOST)
                .map(version -> origins.version(version.origin(), version.timestamp()))
                .toList();
        link.states().of(topic.name()).ask(topic.name(), key, wanted, List.of());
    }

    /** A peer offers writes that this node lacks. */
    void offered(PeerLink link, DigestRequest.Writes writes) {
        link.states().of(writes.topic()).ask(writes.topic(), writes.key(), writes.offered(), List.of());
    }

    /** A peer has sent writes that it was asked for; what the budget has cut off is asked for again. */
    void found(PeerLink link, OpenTopic topic, DigestRequest.Writes asked, DigestResponse.Found found) {
        Check check = link.states().of(topic.name());
        if (found.more() && !found.delta().isEmpty()) {
            HashedOrigins origins = new HashedOrigins(asked.key(), topic.replica());
            Set<HashedVersion> rest = new LinkedHashSet<>(asked.wanted());
            found.delta().runs().forEach(run -> rest.remove(origins.version(run.origin(), run.upTo())));
            check.ask(topic.name(), asked.key(), rest, List.of());
        }
    }

    private SketchKey newKey() {
        return new SketchKey(context.chance().nextLong(), context.chance().nextLong());
    }
}
