package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Bytes;
import java.util.BitSet;
import java.util.Objects;

/**
 * The members that, as far as the sender knows, have held exactly the state of a topic that is compared in the same
 * message. States only grow, so each of these members still holds that state or newer values. Nodes combine these views
 * in their exchanges to compute the agreement of a topic.
 *
 * @param view a hash of the members that the sender considers up; {@code all} and {@code places} mean something only to
 *     a receiver that has the same hash
 * @param interest the number of hops, 0 to {@value #MAX_INTEREST}, for which nodes keep exchanging views because some
 *     node has a subscriber of the agreement; each node passes on one less
 * @param all whether all members have held the state
 * @param places a bit for each member in ascending order, set if it has held the state; the lowest bit of the first
 *     byte comes first. Empty if {@code all} is true
 */
public record AgreementView(long view, int interest, boolean all, Bytes places) {

    /** The {@link #interest} that is sent by a node that has a subscriber of the agreement itself. */
    public static final int MAX_INTEREST = 8;

    /** The empty view, which is sent while no node is known to have a subscriber of the agreement. */
    public static final AgreementView NONE = new AgreementView(0, 0, false, Bytes.EMPTY);

    public AgreementView {
        Objects.requireNonNull(places, "places");
        if (interest < 0 || interest > MAX_INTEREST) {
            throw new IllegalArgumentException("interest must be 0 to " + MAX_INTEREST + ", was " + interest);
        }
        if (all && places.size() > 0) {
            throw new IllegalArgumentException(
                    "positions of members are given although all members hold it: " + places.size() + " bytes");
        }
    }

    /** Returns the view of a node that knows that all members hold its state. */
    public static AgreementView all(long view, int interest) {
        return new AgreementView(view, interest, true, Bytes.EMPTY);
    }

    /** Returns the view of a node that knows some members that hold its state. */
    public static AgreementView some(long view, int interest, BitSet places) {
        return new AgreementView(view, interest, false, Bytes.wrap(places.toByteArray()));
    }

    /** Returns {@link #places} as a set of indexes into the ascending list of members. */
    public BitSet bits() {
        return BitSet.valueOf(places.asByteBuffer());
    }
}
