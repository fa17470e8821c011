package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Receipt;
import java.util.Collection;
import java.util.Collections;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/**
 * The number of members that have to confirm.
 *
 * @param needed how many members have to confirm, of so many that count
 * @param countsSelf whether this node counts
 * @param holdersOnly whether members do not count that answer that they do not have the topic open
 * @param orAlone whether it is also enough that no other member is present
 */
public record Quorum(IntUnaryOperator needed, boolean countsSelf, boolean holdersOnly, boolean orAlone) {

    public static final Quorum ALL = new Quorum(all -> all, true, false, false);
    public static final Quorum HOLDERS = new Quorum(all -> all, true, true, false);

    /** All of the selected members, of which there must be one. */
    public static final Quorum SELECTED = new Quorum(all -> Math.max(1, all), false, false, false);

    /** Returns the quorum of this many members, including this node. */
    public static Quorum of(int members) {
        return new Quorum(all -> members, true, false, false);
    }

    /** Returns how many other members have to confirm, of so many that count. */
    int neededOf(int others) {
        return countsSelf ? needed.applyAsInt(1 + others) - 1 : needed.applyAsInt(others);
    }

    /** @param unknown number of further members that count, of which nothing is known */
    boolean isMetBy(Collection<Receipt> others, int unknown, Predicate<Receipt> holds) {
        int notCounted = holdersOnly ? notHolders(others) : 0;
        return others.stream().filter(holds).count() >= neededOf(others.size() - notCounted + unknown);
    }

    /** Members that are gone hold no topic. If all are, they count: this node may be the one that is cut off. */
    private static int notHolders(Collection<Receipt> others) {
        int gone = Collections.frequency(others, Receipt.GONE);
        return Collections.frequency(others, Receipt.NOT_OPEN) + (gone == others.size() ? 0 : gone);
    }

    /** Returns whether a node that is cut off from all other members can meet this quorum. */
    public boolean isMetAlone() {
        return orAlone || neededOf(1) == 0;
    }

    /** Returns whether this quorum needs each member that counts, however many there are. */
    boolean needsAll() {
        return neededOf(Integer.MAX_VALUE) == Integer.MAX_VALUE;
    }

    /** Whether a member that gives this answer counts. */
    public boolean countsWith(Receipt answer) {
        return !holdersOnly || answer != Receipt.NOT_OPEN;
    }

    /** Returns whether a cluster of one node meets this quorum. */
    public boolean isMetByClusterOfOne() {
        return neededOf(0) == 0;
    }
}
