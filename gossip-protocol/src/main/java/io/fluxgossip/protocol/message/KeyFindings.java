package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Bytes;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * The details per key in a member's answer to a {@link Message.ReceiptRequest}: which of the listed writes the member
 * lacks or, if the request contains {@link KeyRanges}, which ranges differ. Part of the protocol, not for applications.
 *
 * @param replica identifies the member's replica; it changes when the member reopens the topic, which voids its earlier
 *     answers
 * @param marks a bit for each listed write that the member lacks, or for each key range that differs, lowest bit first
 * @param comparedUpTo the {@linkplain KeyRanges#positionOf position} before which the key ranges were compared; 0 if
 *     the request had none
 * @param writes the member's writes in the differing ranges, before that position
 */
public record KeyFindings(long replica, Bytes marks, long comparedUpTo, List<HashedWrite> writes) {

    public KeyFindings {
        Objects.requireNonNull(marks, "marks");
        writes = List.copyOf(writes);
    }

    /** Returns a copy of the marks as bits. */
    public BitSet marked() {
        return BitSet.valueOf(marks.toArray());
    }
}
