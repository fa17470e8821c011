package io.fluxgossip.protocol.message;

import java.util.List;

/**
 * The membership gossip that is attached to every {@link Message.Exchange} and {@link Message.Answer}, so that it needs
 * no messages of its own.
 *
 * @param fingerprint a sum of hashes over the sender's member states; if two nodes have the same sum, they know the
 *     same members
 * @param size number of members that the sender considers up, including itself; 0 if it takes no part in membership
 * @param news member states that the receiver may not know
 * @param beats heartbeat counters; empty unless failures are detected by heartbeats
 * @param absences how long nodes have been gone whose owned values or events are still remembered
 */
public record PiggybackedUpdates(
        long fingerprint, int size, List<MemberState> news, List<Beat> beats, List<Absence> absences) {

    /** The updates of a node that takes no part in membership. */
    public static final PiggybackedUpdates NONE = new PiggybackedUpdates(0, 0, List.of());

    /** Creates updates without heartbeats and absences. */
    public PiggybackedUpdates(long fingerprint, int size, List<MemberState> news) {
        this(fingerprint, size, news, List.of(), List.of());
    }

    public PiggybackedUpdates {
        absences = List.copyOf(absences);
        news = List.copyOf(news);
        beats = List.copyOf(beats);
        if (size < 0) {
            throw new IllegalArgumentException("the number of member states must be 0 or more, was " + size);
        }
    }
}
