package io.fluxgossip.protocol;

import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeConfig;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.broadcast.PushTargets;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.exchange.AgreementTracker;
import io.fluxgossip.protocol.exchange.AnswerReceiver;
import io.fluxgossip.protocol.exchange.DigestComparison;
import io.fluxgossip.protocol.exchange.ExchangeAnswers;
import io.fluxgossip.protocol.exchange.ExchangeSender;
import io.fluxgossip.protocol.exchange.FetchSources;
import io.fluxgossip.protocol.exchange.LackingWrites;
import io.fluxgossip.protocol.exchange.PushReceiver;
import io.fluxgossip.protocol.exchange.Receiver;
import io.fluxgossip.protocol.exchange.Repairs;
import io.fluxgossip.protocol.exchange.Responses;
import io.fluxgossip.protocol.exchange.Rounds;
import io.fluxgossip.protocol.exchange.RunApplier;
import io.fluxgossip.protocol.exchange.SketchPulls;
import io.fluxgossip.protocol.exchange.StateFetcher;
import io.fluxgossip.protocol.exchange.StateStreams;
import io.fluxgossip.protocol.exchange.UrgentPulls;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.receipt.QuestionRoutes;
import io.fluxgossip.protocol.receipt.ReceiptAnswers;
import io.fluxgossip.protocol.receipt.ReceiptExchange;
import io.fluxgossip.protocol.receipt.Receipts;
import io.fluxgossip.protocol.receipt.StateInquiries;
import io.fluxgossip.protocol.receipt.WriteTransfer;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.random.RandomGenerator;

/** Creates the parts of a core and connects them; opens and closes topics in all of them. */
final class CoreParts {

    /** The limits of the built-in topic: any member may write there, and a mode is a few words. */
    private static final Limits MODES = new Limits(10_000, 1_024, 10_000, 1 << 20);

    private static final long FASTEST_ANSWER_MILLIS = 100;
    private static final long FIRST_ANSWER_MILLIS = 500;

    final CoreContext context;
    final Peers peers;
    final Membership membership;
    final Topics topics;
    final ConnectionPool links;
    final ReceiptExchange receiptExchange;
    final PushScheduler pushScheduler;
    final ExchangeSender exchanges;
    private final HybridClock clock;
    final UrgentPulls urgent;
    final StateFetcher stateFetcher;
    private final SketchPulls sketches;
    final ExchangeAnswers answers;
    final Receiver receiver;
    final AgreementTracker agreement;
    final LinkEvents linkEvents;
    final LocalWrites writes;
    private final Rounds rounds;
    final Modes modes;
    final Timers timers;
    final WriterHistories histories;

    /** After which time a question is asked again, of someone else if the answer may still come. */
    private final RttEstimator answerTimes = new RttEstimator(FASTEST_ANSWER_MILLIS, FIRST_ANSWER_MILLIS);

    CoreParts(NodeConfig config, RandomGenerator random) {
        context = new CoreContext(config, random);
        clock = new HybridClock();
        peers = new Peers(config.self());
        topics = new Topics(context);
        KnownNodes nodes = new KnownNodes(config.self());
        links = new ConnectionPool(context, peers, nodes, topics);
        Outbox outbox = new Outbox(context, links);
        PeerSelection selection = new PeerSelection(context, peers, links);
        membership = new Membership(context, peers, nodes, selection, outbox);
        exchanges = new ExchangeSender(context, peers, links, outbox, membership, answerTimes);
        FetchSources sources = new FetchSources();
        urgent = new UrgentPulls(context, peers, topics, links, exchanges, sources, answerTimes);
        QuestionRoutes routes = new QuestionRoutes(context, peers, links, outbox);
        Receipts receipts = new Receipts(context, topics, outbox, routes);
        PushTargets targets = new PushTargets(context, links, outbox);
        pushScheduler = new PushScheduler(context, topics, links, outbox, targets, urgent, receipts);
        histories = new WriterHistories(context, clock, topics, pushScheduler);
        stateFetcher = new StateFetcher(context, topics, links, urgent, sources);
        sketches = new SketchPulls(context, topics, exchanges);
        rounds = new Rounds(context, topics, links, selection, exchanges, urgent, stateFetcher, targets);
        RunApplier runs = new RunApplier(context, clock, pushScheduler, urgent);
        Repairs repairs = new Repairs(context, exchanges, stateFetcher);
        WriteTransfer transfer = new LackingWrites(urgent, repairs, outbox);
        receiptExchange = new ReceiptExchange(
                receipts,
                new StateInquiries(context, peers, links, routes, transfer, answerTimes),
                new ReceiptAnswers(context, topics, links, outbox),
                routes);
        answers = new ExchangeAnswers(context, topics, links, membership, pushScheduler, rounds, repairs);
        receiver = receiver(sketches, repairs, runs);
        writes = new LocalWrites(context, clock, pushScheduler);
        agreement = new AgreementTracker(context, links, exchanges);
        timers = new Timers(
                context, topics, membership, links, pushScheduler, targets, urgent, rounds, agreement, receiptExchange);
        linkEvents = new LinkEvents(
                context, topics, membership, links, pushScheduler, exchanges, rounds, stateFetcher, sketches, repairs);
        TopicConfig builtIn = TopicConfig.of(OpenTopic.MODES).withLimits(MODES);
        OpenTopic switched = add(builtIn, Replica.empty(builtIn, config.self()));
        modes = new Modes(context, topics, pushScheduler, rounds, runs, writes, switched);
    }

    private Receiver receiver(SketchPulls sketches, Repairs repairs, RunApplier runs) {
        DigestComparison comparing = new DigestComparison(membership, pushScheduler, stateFetcher, sketches, repairs);
        Responses responses =
                new Responses(context.self(), topics, pushScheduler, stateFetcher, comparing, repairs, runs);
        StateStreams streams = new StateStreams(topics, pushScheduler, stateFetcher, comparing, repairs, runs);
        return new Receiver(
                links,
                membership,
                receiptExchange,
                new PushReceiver(context, topics, pushScheduler, repairs, runs),
                new AnswerReceiver(context, membership, exchanges, rounds, stateFetcher, sketches, responses),
                streams,
                repairs,
                urgent);
    }

    /** Opens a topic. */
    OpenTopic add(TopicConfig config, Replica replica) {
        clock.observe(Math.min(replica.lastTimestamp(), context.latest()));
        OpenTopic topic = new OpenTopic(context, peers, answerTimes, config, replica);
        topics.add(topic);
        return topic;
    }

    /** Closes a topic: all parts forget it, and peers are informed. */
    void remove(OpenTopic topic) {
        topics.remove(topic);
        agreement.watch(topic, false);
        receiptExchange.inquiries().closed(topic.name());
        links.forget(topic.name());
        links.up().forEach(link -> sketches.closed(link, topic));
        stateFetcher.closed(topic);
        rounds.closed(topic);
        pushScheduler.closed(topic);
    }
}
