package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.connection.Dialer;
import io.fluxgossip.node.health.ClockWatch;
import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.health.OwnCertificate;
import io.fluxgossip.node.join.Handover;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.join.Readiness;
import io.fluxgossip.node.join.SeedSearch;
import io.fluxgossip.node.journal.JournalContents;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.node.settings.NodeSettings;
import io.fluxgossip.node.topic.Acknowledgements;
import io.fluxgossip.node.topic.AwaitedVersions;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Creates the parts of a running node and connects them: the core, the loop that runs it, connections, topics and
 * health. It is also the node as its transport sees it.
 */
public final class Engine implements Transport.Host {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Time that peers have to receive the message that this node leaves. */
    private static final Duration FAREWELL = Duration.ofSeconds(1);

    private final NodeSettings settings;
    private final GossipCore core;
    private final Loop loop;
    private final Meters meters;
    private final Members members;
    private final Connections connections;
    private final Pipeline pipeline;
    private final Acknowledgements acknowledgements;
    private final AwaitedVersions awaited;
    private final Handover handover;
    private final SeedSearch search;
    private final Joining joining;
    private final DurableTopics durable;
    private final LocalTopics topics;
    private final HealthMonitor healthMonitor;
    private final ClockWatch clock;
    private final OwnCertificate certificate;

    public Engine(NodeSettings settings, JournalContents contents) {
        this.settings = settings;
        RandomGenerator random = settings.random();
        Random pauses = new Random(random.nextLong());
        this.core = new GossipCore(settings.config(), random);
        settings.failAfterRefusing().ifPresent(core::failAfterRefusing);
        this.members = new Members(core.self(), settings.timers(), settings.delivery());
        this.loop = new Loop(core.self(), settings.timers(), settings.delivery(), this::noteClockStep, this::afterTurn);
        this.search = new SeedSearch(loop, members, pauses);
        this.joining = new Joining(loop, core, members, search, settings);
        this.healthMonitor =
                new HealthMonitor(members, joining, settings.memory(), settings.timers(), settings.delivery());
        this.clock = new ClockWatch(loop, core, settings.config().maxClockAhead());
        this.meters = new Meters(settings.telemetry().meters(), core.self(), loop::now, core.counters());
        this.meters.watch(members);
        this.meters.watch(clock);
        this.certificate = new OwnCertificate(loop, healthMonitor);
        this.meters.watch(certificate);
        this.connections = new Connections(loop, core, members);
        Inquiries inquiries = new Inquiries(loop, core);
        this.handover = new Handover(loop, core, connections, members, joining, inquiries);
        this.durable = new DurableTopics(loop, core, healthMonitor, meters, contents);
        Readiness readiness = new Readiness(
                loop,
                core,
                connections,
                members,
                joining,
                inquiries,
                settings.config().maxLinks());
        this.pipeline = new Pipeline(loop, core, connections, meters, settings.telemetry(), readiness);
        this.acknowledgements = new Acknowledgements(loop, core, connections, inquiries);
        this.awaited = new AwaitedVersions(loop, core);
        this.topics = new LocalTopics(
                new TopicParts(
                        loop,
                        core,
                        pipeline,
                        meters,
                        settings,
                        members,
                        joining,
                        acknowledgements,
                        awaited,
                        inquiries,
                        new ViewEngine(loop)),
                readiness,
                handover,
                healthMonitor::now,
                durable);
        pipeline.begin(new Reports(core.self(), topics, members, acknowledgements, inquiries, meters));
    }

    private void noteClockStep() {
        clock.noteStep();
    }

    /** Updates alone change neither membership nor health, unless they fill or free the memory. */
    private void afterTurn() {
        if (loop.takeReview() || healthMonitor.isMemoryOutdated()) {
            review();
        }
        awaited.review();
        durable.reviewChanged();
    }

    private void review() {
        connections.moved().ifPresent(own -> loop.input(now -> core.moved(now, textOf(own))));
        joining.review(loop.now());
        healthMonitor.judge(loop.now(), core.localHealth(), clock.isWrong(), core.namesake());
        durable.reviewAll();
    }

    @Override
    public NodeId id() {
        return core.self();
    }

    /** Safe from any thread: peers may connect before this node has begun. */
    @Override
    public Hello hello(Address own) {
        MemberState begun = core.memberState();
        return new Hello(
                settings.cluster(),
                Hello.PROTOCOL,
                begun == null ? firstState(own) : begun,
                settings.maxMessageBytes());
    }

    @Override
    public Optional<String> refusalOf(NodeId peer) {
        return settings.config().admits(peer)
                ? Optional.empty()
                : Optional.of("its rights do not allow " + peer.name() + " to be a member");
    }

    /** Other nodes are not sent an address that names no machine. */
    private static String textOf(Address own) {
        return own.isUnspecified() ? "" : own.toString();
    }

    private MemberState firstState(Address own) {
        String address = textOf(own);
        return settings.isFirst()
                ? MemberState.of(id(), address, settings.tags())
                : MemberState.joining(id(), address, settings.tags());
    }

    public Loop loop() {
        return loop;
    }

    @Override
    public Transport.Traffic traffic() {
        return meters;
    }

    Members members() {
        return members;
    }

    Joining joining() {
        return joining;
    }

    HealthMonitor healthMonitor() {
        return healthMonitor;
    }

    @Override
    public Transport.Certificate certificate() {
        return certificate;
    }

    @Override
    public Transport.Inbound connected(Transport.Connection connection) {
        return pipeline.connected(connection);
    }

    public Connections connections() {
        return connections;
    }

    public LocalTopics topics() {
        return topics;
    }

    /** Others can connect, and this node can dial: from here on it is a member. Returns what looks for others. */
    Disposable opened(Transport.Listener listener) {
        Dialer dialer = new Dialer(listener, id());
        connections.dialBy(dialer);
        loop.input(now -> core.join(now, firstState(dialer.own())));
        clock.begin();
        durable.begin();
        return search.begin(settings.seeds(), dialer);
    }

    // The end

    /**
     * Waits until others hold what this node holds.
     *
     * @param longest null for the default limits
     * @return emits what is missing when the time is over
     */
    Mono<String> handOver(@Nullable Duration longest) {
        return Mono.defer(() -> {
            loop.submit(() -> healthMonitor.leaves(loop.now()));
            return handover.ofAll(longest);
        });
    }

    /** Informs the peers that this node has left, and waits for their answers, a second at most. */
    Mono<Void> sayGoodbye() {
        return loop.internalCall(() -> {
                    loop.carryOut(core.leave(loop.now()));
                    return connections.joined();
                })
                .flatMapMany(Flux::fromIterable)
                .flatMap(session -> loop.internalCall(() -> core.memberExchange(loop.now(), session.peer()))
                        .flatMap(session.connection()::exchange)
                        .onErrorResume(gone -> Mono.empty()))
                .then()
                .timeout(FAREWELL, loop.timers())
                .onErrorResume(lateOrClosed -> Mono.empty());
    }

    Mono<Boolean> tag(Map<String, String> tags) {
        return loop.call(() -> {
            loop.carryOut(core.tag(loop.now(), tags));
            return true;
        });
    }

    /** Subscribers get what is there, and complete. */
    void completeStreams() {
        topics.end();
        members.end();
        healthMonitor.end();
    }

    /** When it is closed: completes when what is durable is on the disk, or cannot be; never with an error. */
    Mono<Void> finish() {
        return durable.finish()
                .doOnError(failure ->
                        LOG.warn("{}: some durable data could not be stored before the node closed", id(), failure))
                .onErrorComplete();
    }

    /** Nothing goes in or out any more; subscribers get what is there, and complete. */
    public void close() {
        loop.close(() -> {
            connections.closeAll("node " + id() + " is closing");
            awaited.end();
            acknowledgements.close();
            topics.close();
            handover.close();
            joining.end();
            completeStreams();
        });
        meters.close();
        LOG.debug("node {} is closed", id());
    }
}
