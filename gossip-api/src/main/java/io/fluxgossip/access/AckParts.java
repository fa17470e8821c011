package io.fluxgossip.access;

import io.fluxgossip.Held;
import io.fluxgossip.Member;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Receipt;
import java.util.Collection;
import java.util.Collections;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/**
 * The condition of an {@link io.fluxgossip.Ack}.
 *
 * @param counts whether another member counts
 * @param needed how many members have to hold the write, of so many that count
 * @param countsSelf whether this node counts
 * @param holdersOnly whether members do not count that answer that they do not have the topic open
 * @param failure creates the error of a write that is not held, with its message
 */
public record AckParts(
        Predicate<Member> counts,
        IntUnaryOperator needed,
        boolean countsSelf,
        boolean holdersOnly,
        BiFunction<Held, String, GossipException> failure) {

    /** Whether the known members can meet the condition, although others exist. */
    public boolean canBeMetBy(int known, int unknown) {
        return unknown == 0 || (countsSelf && 1 + known >= needed.applyAsInt(1 + known + unknown));
    }

    /** Whether there is a member that has to hold the write. */
    public boolean concernsAnybody(int others) {
        return countsSelf || others > 0;
    }

    /**
     * Whether enough members hold the write.
     *
     * @param others the receipts of the other members that count
     * @param unknown number of further members that count, of which nothing is known
     */
    public boolean isMet(Collection<Receipt> others, int unknown) {
        return isMetBy(others, unknown, receipt -> receipt == Receipt.HELD);
    }

    /** Whether the condition is met; or cannot be met any more, and all connected members have said why. */
    public boolean isDecided(Collection<Receipt> others, int unknown) {
        return isMet(others, unknown)
                || (!others.contains(Receipt.NO_ANSWER) && !isMetBy(others, unknown, receipt -> !receipt.isRefusal()));
    }

    private boolean isMetBy(Collection<Receipt> others, int unknown, Predicate<Receipt> holds) {
        int self = countsSelf ? 1 : 0;
        long held = self + others.stream().filter(holds).count();
        int notCounted = holdersOnly ? notHolders(others) : 0;
        return held >= needed.applyAsInt(self + others.size() - notCounted + unknown);
    }

    /** Members that are gone hold no topic. If all are, they count: this node may be the one that is cut off. */
    private static int notHolders(Collection<Receipt> others) {
        int gone = Collections.frequency(others, Receipt.GONE);
        return Collections.frequency(others, Receipt.NOT_OPEN) + (gone == others.size() ? 0 : gone);
    }

    /** Whether a member that gives this answer counts. */
    public boolean countsWith(Receipt answer) {
        return !holdersOnly || answer != Receipt.NOT_OPEN;
    }
}
