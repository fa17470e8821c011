package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushTargets;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.exchange.form.DigestForm;
import io.fluxgossip.protocol.exchange.form.DigestForms;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.ExchangeState;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.table.VersionFilter;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Anti-entropy: starts an exchange with one peer in every interval, about all topics with that interval. */
public final class Rounds {

    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final PeerSelection selection;
    private final ExchangeSender exchanges;
    private final UrgentPulls urgent;
    private final StateFetcher stateFetcher;
    private final PushTargets outgoing;

    private final TopicsByInterval byInterval = new TopicsByInterval();
    private final Set<Long> armedIntervals = new TreeSet<>();

    /** Kept, since every round has some: of one at a time. */
    private final Openings openings = new Openings();

    public Rounds(
            CoreContext context,
            Topics topics,
            ConnectionPool links,
            PeerSelection selection,
            ExchangeSender exchanges,
            UrgentPulls urgent,
            StateFetcher stateFetcher,
            PushTargets outgoing) {
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.selection = selection;
        this.exchanges = exchanges;
        this.urgent = urgent;
        this.stateFetcher = stateFetcher;
        this.outgoing = outgoing;
    }

    /**
     * A topic was opened, or its mode has changed. Makes sure that rounds of its interval go on; the first one comes at
     * a random phase.
     */
    public void start(OpenTopic topic) {
        byInterval.place(topic);
        long intervalMillis = topic.intervalMillis();
        long delayMillis = context.untilFirstRound(intervalMillis);
        if (armedIntervals.add(intervalMillis)) {
            context.arm(new Timer.Round(intervalMillis), delayMillis);
        }
    }

    public void closed(OpenTopic topic) {
        byInterval.remove(topic);
    }

    /** All topics that have this interval share a round and its exchange. */
    public void begin(long intervalMillis) {
        if (byInterval.of(intervalMillis).isEmpty()) {
            armedIntervals.remove(intervalMillis);
        } else {
            context.arm(new Timer.Round(intervalMillis), context.untilNextRound(intervalMillis));
            ask(selection.next(), intervalMillis);
        }
    }

    private void ask(@Nullable NodeId peer, long intervalMillis) {
        boolean begun = peer != null && askWhenUp(links.to(peer), intervalMillis);
        if (!begun) {
            context.count(Counter.ROUNDS_SKIPPED, 1);
        }
    }

    private boolean askWhenUp(PeerLink link, long intervalMillis) {
        if (!link.isUp()) {
            exchanges.askWhenUp(link, intervalMillis);
            return true;
        }
        if (link.exchange().isAwaitingAnswer()) {
            return false;
        }
        askAbout(link, intervalMillis);
        return true;
    }

    /** A connection is up: asks what waited for it. */
    public void linkUp(PeerLink link) {
        ExchangeState exchange = link.exchange();
        Set<Long> waiting = exchange.waitingRounds();
        if (waiting.size() == 1) {
            askAbout(link, waiting.iterator().next());
        } else if (exchange.isContactWaiting() || !waiting.isEmpty()) {
            openings.addBuiltIn(link);
            waiting.forEach(
                    interval -> openings.addAll(link, byInterval.of(interval).all()));
            exchanges.send(link, openings.requests());
        }
        exchange.clearWaiting();
        urgent.goOn(link);
    }

    /** All topics of an interval, with one hash if there are several. */
    private void askAbout(PeerLink link, long intervalMillis) {
        TopicsByInterval.Group due = byInterval.of(intervalMillis);
        boolean sumsUp =
                canBeSummedUp(due) && (due.isInParts() || link.exchange().nextRoundSumsUp());
        if (sumsUp) {
            link.exchange().beginSummary(intervalMillis);
            openings.addHeld(link, due.apart());
            exchanges.send(link, openings.requests(), summary(intervalMillis));
        } else {
            link.exchange().beginOneByOne();
            openings.addBuiltIn(link);
            openings.addHeld(link, due.all());
            exchanges.send(link, openings.requests());
        }
    }

    /** Several topics, of none of which anybody wants to know who holds it. */
    private boolean canBeSummedUp(TopicsByInterval.Group due) {
        int count = due.countOfSummed() + (isBuiltInWritten() ? 1 : 0);
        return count > 1 && due.askedFor().isEmpty();
    }

    /** The built-in topic goes with every interval; nothing is said of it while nothing was written to it. */
    private boolean isBuiltInWritten() {
        return !topics.get(OpenTopic.MODES).replica().fingerprint().equals(Fingerprint.EMPTY);
    }

    // Summaries

    /** One hash over the state of all topics that rounds of this interval sum up. */
    Summary summary(long intervalMillis) {
        long ofModes = topics.get(OpenTopic.MODES).summarized();
        return new Summary(
                intervalMillis, ofModes + byInterval.of(intervalMillis).hash());
    }

    /** The same for each part, if there are many topics; empty otherwise. */
    List<Long> parts(long intervalMillis) {
        TopicsByInterval.Group summed = byInterval.of(intervalMillis);
        return summed.isInParts() ? summed.parts() : List.of();
    }

    /** Those of them of which somebody wants to know who holds them. */
    Collection<OpenTopic> askedFor(long intervalMillis) {
        return byInterval.of(intervalMillis).askedFor();
    }

    // Answers

    /** The peer has answered; returns what to ask next: about each topic that was summed up and may differ. */
    List<DigestRequest> afterAnswer(PeerLink link, Message.Answer answer) {
        link.exchange().endOneByOne(answer.responses().isEmpty());
        long intervalMillis = link.exchange().endSummary(answer.differs());
        if (intervalMillis == 0 || !answer.differs()) {
            return List.of();
        }
        openings.addBuiltIn(link);
        openings.addAll(link, byInterval.of(intervalMillis).differing(answer.parts()));
        return openings.requests();
    }

    // What a round asks

    /** The requests of a round in the making; whole states are streamed beside them. */
    private final class Openings {
        private final SmallList<DigestRequest> requests = new SmallList<>();

        /** For filters. */
        private int room = VersionFilter.MAX_BYTES;

        void addBuiltIn(PeerLink link) {
            if (isBuiltInWritten()) {
                add(link, topics.get(OpenTopic.MODES));
            }
        }

        /** Those that the peer has opened, as far as is known. */
        void addHeld(PeerLink link, Collection<OpenTopic> some) {
            for (OpenTopic topic : some) {
                if (topic.holders().contains(link.peer())) {
                    add(link, topic);
                }
            }
        }

        void addAll(PeerLink link, Collection<OpenTopic> some) {
            some.forEach(topic -> add(link, topic));
        }

        private void add(PeerLink link, OpenTopic topic) {
            if (topic.mayRead(link.peer())) {
                open(link, topic);
            }
        }

        private void open(PeerLink link, OpenTopic topic) {
            DigestForm form = DigestForms.of(topic);
            if (form.isWholeState()) {
                exchangeWholeState(link, topic);
            }
            if (!form.isWholeState() || !topic.mayPull()) {
                DigestRequest opening = form.opening(topic, link, context);
                room -= opening instanceof DigestRequest.Filter filter
                        ? filter.bits().size()
                        : 0;
                requests.add(room < 0 ? topic.compareOutright() : opening);
            }
        }

        List<DigestRequest> requests() {
            room = VersionFilter.MAX_BYTES;
            return requests.drain();
        }
    }

    private void exchangeWholeState(PeerLink link, OpenTopic topic) {
        if (topic.mayPull() && !link.incomingStreams().isStateComing(topic.name())) {
            stateFetcher.stream(link, topic, Digest.EMPTY);
        }
        if (topic.mayPush()) {
            topic.replica().histories().keySet().forEach(origin -> outgoing.repeat(link.peer(), topic, origin, 0));
        }
    }
}
