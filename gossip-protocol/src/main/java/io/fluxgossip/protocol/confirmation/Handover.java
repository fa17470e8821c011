package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.Holders;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Waits until the other holders of topics hold what this node holds, before the node leaves or closes a topic. These
 * are the connected members, and all holders of a topic that has few. Leaving members are waited for only if no
 * member stays.
 *
 * <ol>
 *   <li>{@code WHILE_WRITING}: the node still accepts writes. It ends when the members hold what the node held at the
 *       start, or when time runs short and there are later writes.
 *   <li>{@code LAST_CHANCE}, only in the second case: writes have stopped, and the last ones are sent. It ends when the
 *       members hold what the node held at the start.
 *   <li>{@code FINISHING}: writes have stopped. It ends when the members hold the last ones too.
 *   <li>{@code LINGERING}, only if no holder has confirmed deletes or this node's events. It ends when one has, or
 *       shortly before the time limit, so it cannot fail. In the other phases that limit fails the handover.
 * </ol>
 *
 * <p>A suspected member is skipped, and one without a connection is given up after a short silence. But if values would
 * be lost, which {@link LastCopy} decides, the node waits for both, and for the members that it has not met yet.
 * Meanwhile it asks them through relays whether they lack the topic, or hold those values already.
 *
 * <p>A node that has not joined is done if it has written nothing. While a topic is {@linkplain Stakes at stake}, the
 * handover is not done, and uses its whole time. The notes say what members lack, and after a success which deletes may
 * be lost.
 */
final class Handover implements Wait.Machine {

    /** {@link Phase#LAST_CHANCE} begins when the time until the limit, divided by this number, is left. */
    private static final int LAST_CHANCE_DIVISOR = 5;

    /** Number of round trips in which a member is sent the last writes and reports them, after an earlier exchange. */
    private static final int LAST_CHANCE_ROUND_TRIPS = 4;

    /** Number of topics about which members are asked through relays at a time. */
    private static final int MAX_RELAYED_TOPICS = 32;

    private enum Phase {
        WHILE_WRITING,
        LAST_CHANCE,
        FINISHING,
        LINGERING
    }

    private final Wait wait;
    private final QuorumMembers quorumMembers;
    private final ConnectionPool links;
    private final Topics open;
    private final HolderSurvey survey;
    private final RoundTrips roundTrips;
    private final Function<OpenTopic, OutboundCatchUp> newCatchUp;

    private final Stakes stakes;
    private final HandoverTerms terms;
    private final long startMillis;
    private final Map<String, OutboundCatchUp> catchUps = new TreeMap<>();

    /** The transfers of {@link Phase#LAST_CHANCE}, by topic. Their progress does not extend the time limit. */
    private final Map<String, OutboundCatchUp> lastWrites = new TreeMap<>();

    private Phase phase = Phase.WHILE_WRITING;
    private long progressMillis;

    Handover(
            Wait wait,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            Topics open,
            HolderSurvey survey,
            RoundTrips roundTrips,
            Function<OpenTopic, OutboundCatchUp> newCatchUp,
            Stakes stakes) {
        this.wait = wait;
        this.quorumMembers = quorumMembers;
        this.links = links;
        this.open = open;
        this.survey = survey;
        this.roundTrips = roundTrips;
        this.newCatchUp = newCatchUp;
        this.stakes = stakes;
        this.terms = stakes.terms();
        this.startMillis = wait.now();
        this.progressMillis = startMillis;
    }

    private Collection<OpenTopic> topics() {
        String onlyTopic = terms.onlyTopic();
        if (onlyTopic == null) {
            return open.all();
        }
        OpenTopic topic = open.find(onlyTopic);
        return topic == null ? List.of() : List.of(topic);
    }

    @Override
    public boolean dependsOn(String topic) {
        return terms.onlyTopic() == null || topic.equals(terms.onlyTopic());
    }

    @Override
    public WaitStatus advance() {
        if (!quorumMembers.discovery().hasJoined()) {
            return topics().stream().anyMatch(OpenTopic::hasWritten) ? WaitStatus.JOINING : WaitStatus.MET;
        }
        if (quorumMembers.discovery().isDiscovering()) {
            wait.wakeAt(quorumMembers.discovery().discoveryEndMillis());
        }
        if (phase == Phase.LINGERING) {
            boolean isDone = (catchUp() || quorumMembers.present().isEmpty())
                    && catchUps.values().stream().noneMatch(this::isWorthLingering);
            return isDone || wait.isDueElseWakeAt(lastChanceMillis(0)) ? WaitStatus.MET : WaitStatus.CAUGHT_UP;
        }
        if (quorumMembers.present().isEmpty()) {
            boolean awaitsDial = quorumMembers.discovery().isDiscovering()
                    && topics().stream().anyMatch(LastCopy::hasLastingValues);
            return awaitsDial || topics().stream().anyMatch(this::isAtStake) ? WaitStatus.ASKING : WaitStatus.MET;
        }
        if (!catchUp()) {
            if (phase == Phase.WHILE_WRITING
                    && terms.stopsWrites()
                    && wait.isDueElseWakeAt(lastChanceMillis(LAST_CHANCE_ROUND_TRIPS))) {
                catchUps.values().forEach(this::stopWritesIfOutdated);
            }
            if (phase == Phase.LAST_CHANCE) {
                catchUps.values().stream().filter(OutboundCatchUp::isOutdated).forEach(this::sendLastWrites);
            }
            return phase == Phase.WHILE_WRITING ? WaitStatus.ASKING : WaitStatus.CAUGHT_UP;
        }
        if (phase != Phase.FINISHING) {
            progressMillis = wait.now();
            phase = Phase.FINISHING;
            return advance();
        }
        if (catchUps.values().stream().anyMatch(this::isWorthLingering)) {
            phase = Phase.LINGERING;
            return advance();
        }
        return WaitStatus.MET;
    }

    private boolean isAtStake(OpenTopic topic) {
        return stakes.isAtStake(
                topic,
                quorumMembers.present().isEmpty()
                        ? null
                        : lastWrites.getOrDefault(topic.name(), catchUps.get(topic.name())));
    }

    private boolean isWorthLingering(OutboundCatchUp catchUp) {
        return LastCopy.of(catchUp).isWorthLingering(/* isTopicClosing= */ terms.onlyTopic() != null);
    }

    /** Returns the time from which only a last share of the limit is left, which has room for some round trips. */
    private long lastChanceMillis(int trips) {
        long limitMillis = Math.min(wait.lateMillis(), idleMillis());
        long availableMillis = limitMillis - startMillis;
        long forDistanceMillis = Math.min(availableMillis / 2, trips * roundTrips.farthestMillis());
        return limitMillis - Math.max(availableMillis / LAST_CHANCE_DIVISOR, forDistanceMillis);
    }

    /**
     * A handover that runs out of time, because a member is full or keys are still being compared, must not lose the
     * writes that it has accepted meanwhile.
     */
    private void stopWritesIfOutdated(OutboundCatchUp catchUp) {
        if (catchUp.isOutdated()) {
            phase = Phase.LAST_CHANCE;
        } else {
            catchUp.waits.awaitChange(wait.wake);
        }
    }

    /**
     * The last writes go to the connected holders, and to the others that have caught up. While they cross a busy line,
     * the member is not asked again: its answer would be outdated, and have them sent twice.
     */
    private void sendLastWrites(OutboundCatchUp earlier) {
        OpenTopic topic = earlier.topic;
        OutboundCatchUp last = lastWrites.computeIfAbsent(topic.name(), name -> newCatchUp.apply(topic));
        List<NodeId> receivers = topic.recipients().all().stream()
                .filter(member -> links.isConnected(member) || earlier.isDone(member))
                .filter(member -> last.stateOf(member) == null || !last.transfer.isLineBusy(member))
                .toList();
        last.advance(receivers, /* mayAsk= */ true);
    }

    /** Follows the topics as they are opened and closed. Once writes have stopped, the last ones are included. */
    private boolean catchUp() {
        boolean doAllLeave = quorumMembers.present().all().stream().allMatch(quorumMembers::isLeaving);
        List<NodeId> staying = quorumMembers.present().all().stream()
                .filter(member -> quorumMembers.isAlive(member) && (doAllLeave || !quorumMembers.isLeaving(member)))
                .toList();
        for (OutboundCatchUp catchUp : List.copyOf(catchUps.values())) {
            if (open.find(catchUp.topic.name()) != catchUp.topic
                    || (phase == Phase.FINISHING && catchUp.isOutdated())) {
                catchUp.close();
                catchUps.remove(catchUp.topic.name());
                Optional.ofNullable(lastWrites.remove(catchUp.topic.name())).ifPresent(CatchUp::close);
            }
        }
        int relayedTopics = 0;
        boolean areAllDone = staying.stream().anyMatch(links::isConnected);
        for (OpenTopic topic : topics()) {
            OutboundCatchUp catchUp = catchUps.get(topic.name());
            if (catchUp == null) {
                catchUp = begin(topic, staying);
            }
            List<NodeId> silent = relayedTopics < MAX_RELAYED_TOPICS ? silentMembers(catchUp, staying) : List.of();
            catchUp.askThroughRelays(silent);
            relayedTopics += silent.isEmpty() || silentMembers(catchUp, staying).isEmpty() ? 0 : 1;
            areAllDone &= advance(catchUp, staying);
            progressMillis = Math.max(progressMillis, catchUp.progressMillis());
        }
        return areAllDone;
    }

    /** Before this node takes the last copy away, it asks all members again: one may just have opened the topic. */
    private OutboundCatchUp begin(OpenTopic topic, List<NodeId> staying) {
        if (staying.stream().noneMatch(topic.recipients()::contains) && LastCopy.hasLastingValues(topic)) {
            staying.forEach(topic.holders()::doubt);
            survey.update(topic);
        }
        OutboundCatchUp catchUp = newCatchUp.apply(topic);
        catchUps.put(topic.name(), catchUp);
        return catchUp;
    }

    /** Advances the handover of one topic, and returns whether it is done. */
    private boolean advance(OutboundCatchUp catchUp, List<NodeId> staying) {
        Holders holders = catchUp.topic.holders();
        List<NodeId> writers = catchUp.topic.readers().sources();
        Predicate<NodeId> isNear = member -> links.isConnected(member) || writers.contains(member);
        boolean isEmpty = catchUp.origins().findAny().isEmpty();
        boolean needsDistant = holders.areFew()
                || staying.stream()
                        .filter(isNear)
                        .filter(holders::mayHold)
                        .noneMatch(member -> isEmpty || LastCopy.canKeep(member, catchUp.topic));
        catchUp.advance(
                staying.stream()
                        .filter(member -> isNear.test(member) || (needsDistant && holders.isExpectedToHold(member)))
                        .toList(),
                /* mayAsk= */ true);

        List<NodeId> missing = staying.stream()
                .filter(member -> !catchUp.isDone(member))
                .filter(member -> isNear.test(member) || (needsDistant && holders.mayHold(member)))
                .toList();
        if (missing.stream().anyMatch(member -> hasConnection(catchUp, member))
                || LastCopy.of(catchUp).risksValues()
                || awaitsLostHolder(catchUp)) {
            return false;
        }
        if (missing.isEmpty()) {
            return true;
        }

        long askedMillis =
                Math.max(catchUp.startMillis, quorumMembers.discovery().discoveredMillis());
        long directMillis = Math.max(askedMillis, catchUp.progressMillis()) + survey.patienceMillis(missing);
        long silentMillis =
                Math.max(directMillis, catchUp.lastRelayedDoubtMillis(missing) + survey.answerMillis(missing));
        return wait.isDueElseWakeAt(Math.min(silentMillis, Math.min(wait.lateMillis(), idleMillis())));
    }

    /** Later writes are left to the next transfer, which begins when this one is done. */
    private boolean awaitsLostHolder(OutboundCatchUp catchUp) {
        List<NodeId> successors = stakes.successorsWithout(catchUp.topic).toList();
        successors.stream()
                .map(stakes::startEndMillis)
                .filter(millis -> millis > wait.now())
                .forEach(wait::wakeAt);
        return (stakes.awaitedNames(catchUp.topic).findAny().isPresent() || !successors.isEmpty())
                && !LastCopy.of(catchUp).isReplaced(catchUp::holdsValues)
                && stakes.isAtStake(catchUp.topic, catchUp);
    }

    /** A connection is broken if it is silent although the member answers through a relay. */
    private boolean hasConnection(OutboundCatchUp catchUp, NodeId member) {
        return links.isAnswering(member) || (links.isConnected(member) && !catchUp.hasAnsweredByRelay(member));
    }

    /**
     * Returns the members whose connections have fallen silent, the late holders that the last copy waits for, and the
     * late members in doubt. A member whose messages are arriving is not among them, since its line may only be busy.
     */
    private List<NodeId> silentMembers(OutboundCatchUp catchUp, List<NodeId> staying) {
        LastCopy copy = LastCopy.of(catchUp);
        List<NodeId> holders = copy.unconfirmedHolders(catchUp::isDone);
        boolean areLate = !holders.isEmpty()
                && holders.stream().noneMatch(links::isAnswering)
                && (copy.risksValues() || (phase == Phase.LINGERING && isWorthLingering(catchUp)))
                && wait.isDueElseWakeAt(startMillis + survey.answerMillis(holders));
        List<NodeId> quiet = staying.stream()
                .filter(member -> !catchUp.isDone(member) && !links.isAnswering(member))
                .toList();
        Set<NodeId> lateInDoubt = awaitDoubted(catchUp, quiet);
        return quiet.stream()
                .filter(member -> hasConnection(catchUp, member)
                        || (areLate && holders.contains(member))
                        || lateInDoubt.contains(member))
                .toList();
    }

    /**
     * Returns the members in doubt whose answers are late, and sets a timer for the others. A member that had closed
     * the topic may have opened it again behind a cut, and then needs the last copy.
     */
    private Set<NodeId> awaitDoubted(OutboundCatchUp catchUp, List<NodeId> members) {
        Set<NodeId> late = new HashSet<>();
        for (NodeId member : members) {
            if (catchUp.topic.holders().isDoubted(member)
                    && wait.isDueElseWakeAt(startMillis + survey.answerMillis(List.of(member)))) {
                late.add(member);
            }
        }
        return late;
    }

    @Override
    public List<String> notes(WaitStatus status) {
        if (status == WaitStatus.MET) {
            return catchUps.values().stream()
                    .filter(catchUp -> LastCopy.of(catchUp).leavesDeletes())
                    .map(catchUp -> "no holder has confirmed the deletes in topic '" + catchUp.topic.name() + "'")
                    .toList();
        }
        Set<NodeId> awaited = catchUps.values().stream()
                .map(LastCopy::of)
                .filter(LastCopy::risksValues)
                .flatMap(copy -> copy.unconfirmedHolders(copy.catchUp()::holdsValues).stream())
                .collect(Collectors.toSet());
        Stream<String> ofPresent = quorumMembers.present().all().stream()
                .filter(member -> !quorumMembers.isAlive(member)
                        || awaited.contains(member)
                        || catchUps.values().stream().anyMatch(catchUp -> catchUp.includes(member)))
                .flatMap(member -> describe(member).stream());
        List<OpenTopic> atStake = topics().stream().filter(this::isAtStake).toList();
        Stream<String> ofLost = atStake.stream()
                .flatMap(stakes::awaitedNames)
                .distinct()
                .map(name -> name + " has failed, and has not opened the topic again");
        Stream<String> ofSuccessors = atStake.stream()
                .flatMap(stakes::successorsWithout)
                .distinct()
                .map(member -> member.name() + " has not opened them (see docs/recipes.md#topics-on-demand)");
        Stream<String> ofDisk = atStake.stream()
                .filter(OpenTopic::isKeptOnDisk)
                .limit(1)
                .map(_ -> "the values of durable topics are on the disk of this node, so start it again");
        List<String> notes = Stream.of(ofPresent, ofLost, ofSuccessors, ofDisk)
                .flatMap(Function.identity())
                .toList();
        String cause = quorumMembers.discovery().hasUnmetMembers()
                ? "not all members have been reached"
                : "no member that stays is connected and has confirmed the handover";
        return notes.isEmpty() ? List.of(cause) : notes;
    }

    @Override
    public List<String> lastCopies(WaitStatus status) {
        if (status != WaitStatus.MET) {
            return topics().stream()
                    .filter(this::isAtStake)
                    .map(OpenTopic::name)
                    .toList();
        }
        return !quorumMembers.discovery().hasJoined()
                ? List.of()
                : topics().stream()
                        .filter(topic -> LastCopy.isLost(topic, holdersOf(topic), quorumMembers))
                        .map(OpenTopic::name)
                        .toList();
    }

    private Stream<NodeId> holdersOf(OpenTopic topic) {
        OutboundCatchUp catchUp = catchUps.get(topic.name());
        return catchUp == null ? topic.recipients().all().stream() : catchUp.holders();
    }

    private Optional<String> describe(NodeId member) {
        List<OptionalLong> lacking = catchUps.values().stream()
                .map(catchUp -> lastWrites.getOrDefault(catchUp.topic.name(), catchUp))
                .map(catchUp -> catchUp.countLackedBy(member))
                .toList();
        if (lacking.contains(OptionalLong.empty())) {
            return Optional.of(member.name() + " has not answered");
        }
        long values = lacking.stream().mapToLong(OptionalLong::orElseThrow).sum();
        if (values > 0) {
            return Optional.of(member.name() + " lacks " + values + " values");
        }
        boolean isDone = catchUps.values().stream()
                .allMatch(catchUp ->
                        catchUp.isDone(member) || !catchUp.topic.holders().mayHold(member));
        return isDone ? Optional.empty() : Optional.of(member.name() + " has not confirmed all keys");
    }

    @Override
    public long idleMillis() {
        long idleMillis = progressMillis + terms.maxIdleMillis();
        return idleMillis <= wait.now() && topics().stream().anyMatch(this::isAtStake) ? Wait.NEVER_LATE : idleMillis;
    }

    @Override
    public boolean followsConnections() {
        return true;
    }

    @Override
    public void close() {
        catchUps.values().forEach(CatchUp::close);
        lastWrites.values().forEach(CatchUp::close);
    }
}
