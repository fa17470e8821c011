package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SetMultimap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives exchanges to the topics that cannot use the peer of a regular round, which is any member: some members lack
 * them or may only read them, or they have a topology. Such a topic <i>visits</i> its {@linkplain OpenTopic#partners
 * partners} in turn, whether they are connected or not.
 *
 * <p>A topic whose updates depend on visits makes one in each round, until all partners have shown the same state.
 * Otherwise it makes one after {@value #QUIET_ROUNDS} rounds without a holder, which repairs what is left.
 *
 * <p>The graph of a topology may be broken, by its definition or by a member that is full or unreachable. So a topic
 * with a topology repairs what is left by a <i>detour</i> instead: a rare visit to a random holder.
 */
final class HolderVisits {

    private static final int QUIET_ROUNDS = 16;

    /** Mean number of rounds between two detours. Under steady writes, each moves entries off the graph. */
    private static final int ROUNDS_PER_DETOUR = 64;

    /**
     * Mean number of rounds between two detours while the graph does not connect all holders, or a partner is
     * unreachable.
     */
    private static final int ROUNDS_PER_NEEDED_DETOUR = 2;

    private final CoreContext context;
    private final Predicate<NodeId> isAnswering;
    private final Map<String, Visits> byTopic = new HashMap<>();

    /** The visits of one topic. */
    private static final class Visits {
        private final OpenTopic topic;

        /** The partners that have shown the state {@link #compared}. */
        private final Set<NodeId> equal = new SparseSet<>();

        private Fingerprint compared = Fingerprint.EMPTY;
        private int roundsWithoutHolder;
        private int nextPartner;

        Visits(OpenTopic topic) {
            this.topic = topic;
        }

        boolean isEqual(NodeId partner) {
            return equal.contains(partner) && compared.equals(topic.replica().fingerprint());
        }
    }

    HolderVisits(CoreContext context, Predicate<NodeId> isAnswering) {
        this.isAnswering = isAnswering;
        this.context = context;
    }

    /**
     * Returns the topics that visit each peer in this round. There are at most {@code maxLinks} peers, and the topics
     * that have waited longest come first.
     *
     * @param regularPeer the peer of the regular exchange; null if there is none
     */
    SetMultimap<NodeId, OpenTopic> plan(List<OpenTopic> topics, @Nullable NodeId regularPeer) {
        SetMultimap<NodeId, OpenTopic> plan = new SetMultimap<>();
        List<Visits> due = new ArrayList<>();
        for (OpenTopic topic : topics) {
            Visits visits = byTopic.computeIfAbsent(topic.name(), name -> new Visits(topic));
            if (regularPeer != null && isServedBy(regularPeer, visits)) {
                visits.roundsWithoutHolder = 0;
            } else if (!topic.partners().isEmpty()) {
                visits.roundsWithoutHolder++;
                if ((visits.roundsWithoutHolder >= QUIET_ROUNDS && !topic.hasTopology()) || isEager(visits)) {
                    due.add(visits);
                }
            }
        }
        due.sort(Comparator.comparingInt(visits -> -visits.roundsWithoutHolder - (isEager(visits) ? QUIET_ROUNDS : 0)));
        for (Visits visits : due) {
            List<NodeId> partners = visits.topic.partners();
            int index = indexOfNext(visits, partners);
            if (hasRoom(plan, partners.get(index))) {
                plan.add(partners.get(index), visits.topic);
                visits.nextPartner = index + 1;
                visits.roundsWithoutHolder = 0;
            }
        }
        addDetours(topics, plan);
        return plan;
    }

    /**
     * Returns whether the regular exchange with a peer replaces the visit of a topic. One with a reader suffices for
     * repairs, since it reveals what to request from a writer.
     */
    private boolean isServedBy(NodeId peer, Visits visits) {
        OpenTopic topic = visits.topic;
        return topic.hasTopology()
                ? topic.partners().contains(peer)
                : topic.holders().isExpectedToHold(peer) && (topic.mayWrite(peer) || !isEager(visits));
    }

    private boolean hasRoom(SetMultimap<NodeId, OpenTopic> plan, NodeId peer) {
        return plan.keys().size() < context.config().maxLinks() || plan.keys().contains(peer);
    }

    /** The topics of one round share their random number, so that those with the same holders share an exchange. */
    private void addDetours(List<OpenTopic> topics, SetMultimap<NodeId, OpenTopic> plan) {
        List<OpenTopic> withTopology =
                topics.stream().filter(OpenTopic::hasTopology).toList();
        if (withTopology.isEmpty()) {
            return;
        }
        int turn = context.random().nextInt(ROUNDS_PER_DETOUR);
        int choice = context.random().nextInt(Integer.MAX_VALUE);
        for (OpenTopic topic : withTopology) {
            List<NodeId> holders = topic.recipients().all();
            boolean isBroken = topic.mode().hasUnreachedMembers()
                    || !topic.partners().stream().allMatch(isAnswering);
            boolean isDue = turn % (isBroken ? ROUNDS_PER_NEEDED_DETOUR : ROUNDS_PER_DETOUR) == 0;
            if (isDue && !holders.isEmpty() && hasRoom(plan, holders.get(choice % holders.size()))) {
                plan.add(holders.get(choice % holders.size()), topic);
            }
        }
    }

    /**
     * Returns whether a topic needs a visit in each round. That is so for an observer, which no member visits, and if
     * neither pushes nor the visits of the other holders are sure to bring the updates. With a topology, only visits
     * repair lost pushes, spread the agreement, and carry the updates of async mode.
     */
    private boolean isEager(Visits visits) {
        OpenTopic topic = visits.topic;
        if (context.isObserver()
                || (topic.hasTopology()
                        && (!topic.mode().pushes() || topic.agreement().hasAnySubscriber()))) {
            return true;
        }
        return (topic.hasTopology() || !topic.mode().arePushesEnough())
                && (!topic.switches().mayPush() || !topic.partners().stream().allMatch(visits::isEqual));
    }

    /** Returns the index of the next partner that may differ, or else of the next one. */
    private static int indexOfNext(Visits visits, List<NodeId> partners) {
        for (int step = 0; step < partners.size(); step++) {
            int index = (visits.nextPartner + step) % partners.size();
            if (!visits.isEqual(partners.get(index))) {
                return index;
            }
        }
        return visits.nextPartner % partners.size();
    }

    /** Records the topics in which an exchange has found no difference. */
    void onAnswer(NodeId peer, List<DigestRequest> requests, Message.Answer answer) {
        if (byTopic.isEmpty()) {
            return;
        }
        Set<String> differing = answer.responses().stream()
                .filter(response -> !(response instanceof DigestResponse.Equal))
                .map(DigestResponse::topic)
                .collect(Collectors.toSet());
        for (DigestRequest request : requests) {
            Visits visits = byTopic.get(request.topic());
            if (visits != null && request instanceof DigestRequest.Compare compare) {
                if (!compare.fingerprint().equals(visits.compared)) {
                    visits.compared = compare.fingerprint();
                    visits.equal.clear();
                }
                if (differing.contains(request.topic())) {
                    visits.equal.remove(peer);
                } else {
                    visits.equal.add(peer);
                    visits.equal.retainAll(visits.topic.partners());
                }
            }
        }
    }

    void forget(OpenTopic topic) {
        byTopic.remove(topic.name());
    }
}
