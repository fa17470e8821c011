package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The latest answers of members to one question of one caller. Subclasses send the question. */
abstract class Poll {

    final Map<NodeId, Receipt> answers = new LinkedHashMap<>();
    final Runnable onChange;

    /** The last time at which a member has come closer to a confirmation; 0 if none has. */
    private long progressMillis;

    Poll(Runnable onChange) {
        this.onChange = onChange;
    }

    /** Begins to ask a member, until it has confirmed or {@link #stop} is called. */
    abstract void start(NodeId member);

    abstract void stop(NodeId member);

    /** Returns whether the caller waits for writes to arrive, so that a member that is asked should exchange them. */
    boolean wantsWritesAtOnce() {
        return true;
    }

    /** Asks a present member, unless it was asked before, and returns its latest answer. */
    final Receipt ask(NodeId member) {
        if (answers.putIfAbsent(member, Receipt.NO_ANSWER) == null) {
            start(member);
        }
        return answerOf(member);
    }

    final long progressMillis() {
        return progressMillis;
    }

    final void onProgress(long nowMillis) {
        progressMillis = nowMillis;
    }

    final Receipt answerOf(NodeId member) {
        return answers.getOrDefault(member, Receipt.NO_ANSWER);
    }

    /** Records an answer. A member that was not asked will not be. */
    final void record(NodeId member, Receipt receipt) {
        if (answers.put(member, receipt) != receipt) {
            onChange.run();
        }
    }

    /** Stops asking these members, and discards their answers. */
    final void forget(Predicate<NodeId> members) {
        for (NodeId member : answers.keySet().stream().filter(members).toList()) {
            answers.remove(member);
            stop(member);
        }
    }

    final void close() {
        forget(member -> true);
    }
}
