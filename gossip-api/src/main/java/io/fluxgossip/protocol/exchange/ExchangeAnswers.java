package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.PhysicalClock;
import io.fluxgossip.protocol.context.SmallSet;
import io.fluxgossip.protocol.exchange.form.SketchOffers;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.sketch.SketchReader;
import io.fluxgossip.protocol.sketch.StateSketch;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateReader;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers the exchanges and requests for state of peers. */
public record ExchangeAnswers(
        CoreContext context,
        Topics topics,
        ConnectionPool links,
        Membership membership,
        PushScheduler pushScheduler,
        Rounds rounds,
        Repairs repairs) {

    /**
     * The answer to an exchange, with one response for each topic. Member updates of the request are merged.
     */
    public Message.Answer answer(NodeId peer, Message.Exchange exchange) {
        context.count(Counter.EXCHANGES_ANSWERED, 1);
        membership.heardFrom(peer);
        membership.merge(peer, exchange.memberUpdates());
        PeerLink link = links.up(peer);
        int share =
                context.config().deltaBytes() / Math.max(1, exchange.requests().size());
        ResponseList responses = new ResponseList(context.config().deltaBytes());
        SmallSet answered = new SmallSet();
        int equal = 0;
        for (DigestRequest request : exchange.requests()) {
            OpenTopic topic = answered.add(request.topic()) ? topicOf(peer, request) : null;
            if (topic != null) {
                Optional<DigestResponse> response = response(topic, peer, link, request, share);
                response.ifPresent(responses::add);
                note(link, topic, request);
                pushScheduler.noteOpen(peer, topic, true);
                equal += request.isOfAll() && saysEqual(response) ? 1 : 0;
            }
        }
        if (link != null && equal == topics.size()) {
            links.initialSync().noteEqual(link);
        }
        boolean differs = differs(exchange.summary());
        if (!differs && !exchange.summary().equals(Summary.NONE)) {
            addHolders(exchange.summary(), peer, responses, answered);
        }

        List<Long> parts = differs ? rounds.parts(exchange.summary().intervalMillis()) : List.of();
        return new Message.Answer(responses.drain(), differs, parts, membership.memberUpdates(peer), clockFor(link));
    }

    private @Nullable OpenTopic topicOf(NodeId peer, DigestRequest request) {
        OpenTopic topic = topics.namedBy(peer, request.topic());
        if (topic == null) {
            pushScheduler.send(peer, new Message.Prune(request.topic(), true));
        }
        return topic;
    }

    /** Clocks are compared now and then; see {@link PhysicalClock}. */
    private long clockFor(@Nullable PeerLink link) {
        PhysicalClock clock = context.physicalClock();
        return link != null && link.tellsClockAt(context.nowMillis(), clock.lastSetMillis())
                ? clock.ownMillis(context.nowMillis())
                : 0;
    }

    private Optional<DigestResponse> response(
            OpenTopic topic, NodeId peer, @Nullable PeerLink link, DigestRequest request, int share) {
        Budget budget = new Budget(Math.max(1, share), largestEntryFor(link));
        return request.read(new TopicAnswer(context, repairs, topic, peer, link, budget));
    }

    private static boolean saysEqual(Optional<DigestResponse> response) {
        return response.isEmpty() || response.get() instanceof DigestResponse.Equal;
    }

    /** Notes that the asking node wants to be pushed to. */
    private void note(@Nullable PeerLink link, OpenTopic topic, DigestRequest request) {
        if (link != null && request instanceof DigestRequest.Graft) {
            pushScheduler.grafted(link.peer(), topic);
        }
    }

    /** Whether this node holds something else than a summary says. */
    private boolean differs(Summary theirs) {
        return !theirs.equals(Summary.NONE) && !theirs.equals(rounds.summary(theirs.intervalMillis()));
    }

    /** The peer holds the same: what is known of who else does, of the topics of which somebody wants to know. */
    private void addHolders(Summary theirs, NodeId peer, ResponseList responses, SmallSet answered) {
        for (OpenTopic topic : rounds.askedFor(theirs.intervalMillis())) {
            if (!topic.replica().fingerprint().equals(Fingerprint.EMPTY)) {
                DigestResponse holders = holders(topic, peer);
                if (answered.add(topic.name())) {
                    responses.add(holders);
                }
            }
        }
    }

    private static DigestResponse holders(OpenTopic topic, NodeId peer) {
        long held = topic.agreement().held();
        topic.agreement().noteHolders(peer, held, AgreementView.NONE);
        return new DigestResponse.Equal(topic.name(), held, topic.agreement().toSend());
    }

    /** The reader that answers a request piece by piece. */
    public PieceReader pieces(NodeId peer, Message.Request request) {
        OpenTopic topic = topics.namedBy(peer, request.topic());
        if (request instanceof Message.SketchRequest sketch) {
            return topic == null
                    ? SketchReader.ofNothing(request.topic())
                    : SketchOffers.resume(topic, links.up(peer), sketch);
        }
        Replica replica = topic == null ? null : topic.replica();
        if (request instanceof Message.StateSketchRequest sketch) {
            return replica == null ? StateSketch.ofNothing(sketch) : new StateSketch(sketch, replica);
        }
        return new StateReader(
                request.topic(),
                replica,
                ((Message.StateRequest) request).digest(),
                context.config().deltaBytes(),
                largestEntryFor(links.up(peer)),
                context::leaseMillisAt);
    }

    private static int largestEntryFor(@Nullable PeerLink link) {
        return link == null ? Integer.MAX_VALUE : link.largestEntry();
    }
}
