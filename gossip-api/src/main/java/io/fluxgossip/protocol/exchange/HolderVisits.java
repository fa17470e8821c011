package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SetMultimap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.Holders;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the topics that some members lack exchanges among their holders. The peer of a regular round is any member, so
 * it may never be a holder. Such a topic then <i>visits</i> its {@linkplain Holders#partners partners} in turn, whether
 * they are connected or not.
 *
 * <p>A topic whose updates depend on exchanges makes a visit in each round, until all partners have shown the same
 * state. Otherwise it makes one after {@value #QUIET_ROUNDS} rounds without a holder, which repairs what is left.
 */
final class HolderVisits {

    private static final int QUIET_ROUNDS = 16;

    private final CoreContext context;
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

    HolderVisits(CoreContext context) {
        this.context = context;
    }

    /**
     * Returns the topics that visit each peer in this round. There are at most {@code maxLinks} peers, and the topics
     * that have waited longest come first.
     *
     * @param regularPeer the peer of the regular exchange; null if there is none
     */
    SetMultimap<NodeId, OpenTopic> plan(List<OpenTopic> topics, @Nullable NodeId regularPeer) {
        List<Visits> due = new ArrayList<>();
        for (OpenTopic topic : topics) {
            Visits visits = byTopic.computeIfAbsent(topic.name(), name -> new Visits(topic));
            if (regularPeer != null && topic.holders().isExpectedToHold(regularPeer)) {
                visits.roundsWithoutHolder = 0;
            } else if (!topic.holders().partners().isEmpty()) {
                visits.roundsWithoutHolder++;
                if (visits.roundsWithoutHolder >= QUIET_ROUNDS || isEager(visits)) {
                    due.add(visits);
                }
            }
        }
        due.sort(Comparator.comparingInt(visits -> -visits.roundsWithoutHolder - (isEager(visits) ? QUIET_ROUNDS : 0)));
        SetMultimap<NodeId, OpenTopic> plan = new SetMultimap<>();
        for (Visits visits : due) {
            List<NodeId> partners = visits.topic.holders().partners();
            int index = indexOfNext(visits, partners);
            if (plan.keys().size() < context.config().maxLinks() || plan.keys().contains(partners.get(index))) {
                plan.add(partners.get(index), visits.topic);
                visits.nextPartner = index + 1;
                visits.roundsWithoutHolder = 0;
            }
        }
        return plan;
    }

    /**
     * Returns whether a topic needs a visit in each round. That is so for an observer, which no member visits, and if
     * neither pushes nor the visits of the other holders are sure to bring the updates.
     */
    private boolean isEager(Visits visits) {
        OpenTopic topic = visits.topic;
        if (context.isObserver()) {
            return true;
        }
        return !topic.arePushesEnough()
                && (!topic.switches().mayPush()
                        || !topic.holders().partners().stream().allMatch(visits::isEqual));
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
                    visits.equal.retainAll(visits.topic.holders().partners());
                }
            }
        }
    }

    void forget(OpenTopic topic) {
        byTopic.remove(topic.name());
    }
}
