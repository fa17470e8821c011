package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Version;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Computes the state that a peer with a given digest should have: what this node holds, without writes beyond the
 * digest, and with those that they have superseded. A peer with another state has diverged.
 */
public record PeerStates(KeyIndex keyIndex) {

    /** The state of a peer that lacks more writes is not compared. */
    private static final int MAX_WRITES_BEHIND = Superseded.MAX_VERSIONS / 2;

    /** Whether all is known here that a digest covers. */
    public boolean covers(Digest theirs) {
        return theirs.watermarks().entrySet().stream()
                .allMatch(their -> keyIndex.histories().knownUpTo(their.getKey()) >= their.getValue());
    }

    /**
     * The sum of the state of a peer with this digest, which is covered here; empty if it lacks so much that this is
     * not known. What is held beyond a gap counts as if the peer held it: if nobody is left who could fill the gap, the
     * difference is all that shows it.
     */
    public OptionalLong sum(Digest theirs) {
        if (!keyIndex.fingerprint().isWithState()) {
            return OptionalLong.empty();
        }
        int beyond = 0;
        long sum = keyIndex.knownSum();
        Watermarks watermarks = new Watermarks(theirs);
        for (History history : keyIndex.histories().listed().values()) {
            long their = watermark(theirs, history);
            watermarks.known.put(history, their);
            if (history.knownUpTo() > their) {
                beyond += history.countBeyond(their, MAX_WRITES_BEHIND + 1);
                if (beyond > MAX_WRITES_BEHIND) {
                    return OptionalLong.empty();
                }
                sum -= history.sumBeyond(their);
            }
        }
        return OptionalLong.of(sum + sumOfSuperseded(watermarks));
    }

    /** A write to some key. */
    private record Write(History history, long timestamp) {

        /** One that was written anew with an earlier date may have been superseded by what it had replaced. */
        boolean isLaterThan(Write other) {
            return new Version(timestamp, history.origin())
                            .compareTo(new Version(other.timestamp, other.history.origin()))
                    > 0;
        }
    }

    /** The sum of what was superseded here and not there, since the peer knows no later write to the same key. */
    private long sumOfSuperseded(Watermarks watermarks) {
        Map<Write, Write> next = new HashMap<>();
        Map<Write, Write> unknown = new HashMap<>();
        keyIndex.superseded().readAll((history, timestamp, later, laterTimestamp) -> {
            boolean isKnown = timestamp <= watermarks.of(history);
            boolean isSuperseded = laterTimestamp <= watermarks.of(later);
            if (!isSuperseded || !isKnown) {
                (isKnown ? next : unknown).put(new Write(history, timestamp), new Write(later, laterTimestamp));
            }
        });
        long sum = 0;
        for (Map.Entry<Write, Write> superseded : next.entrySet()) {
            Write last = superseded.getValue();
            for (Write later = unknown.get(last); later != null && later.isLaterThan(last); ) {
                last = later;
                later = unknown.get(last);
            }
            Write write = superseded.getKey();
            boolean isLast = last.timestamp() > watermarks.of(last.history());
            if (isLast && !write.history().tells(write.timestamp())) {
                sum += KeyIndex.shareOf(write.history(), write.timestamp());
            }
        }
        return sum;
    }

    /**
     * The watermarks of a peer by history. They are read for each of {@value Superseded#MAX_VERSIONS} superseded writes
     * while pushes wait, and most of those have the history of the one before.
     */
    private static final class Watermarks {
        private final Digest theirs;
        private final IdentityHashMap<History, Long> known = new IdentityHashMap<>();
        private @Nullable History last;
        private long ofLast;

        Watermarks(Digest theirs) {
            this.theirs = theirs;
        }

        long of(History history) {
            if (history != last) {
                Long listed = known.get(history);
                ofLast = listed == null ? theirs.watermark(history.origin()) : listed;
                last = history;
            }
            return ofLast;
        }
    }

    /**
     * How far a peer with this digest knows a history. One that it does not list, and that no node goes on with, it may
     * have retired: what still counts here it has replaced by something that is not known here.
     */
    private long watermark(Digest theirs, History history) {
        long their = theirs.watermark(history.origin());
        boolean mayBeRetired = their == 0 && !keyIndex.histories().goesOn(history.origin());
        return mayBeRetired ? history.knownUpTo() : their;
    }

    /**
     * The timestamp up to which a peer with this digest knows all that is known here: the one before the first that is
     * held here and that it does not cover.
     */
    public long sharedUpTo(Digest theirs) {
        long[] shared = {Long.MAX_VALUE};
        for (History history : keyIndex.histories().listed().values()) {
            long their = watermark(theirs, history);
            if (history.knownUpTo() > their) {
                shared[0] = Math.min(shared[0], history.knownUpTo() - 1);
                history.timestampsBeyond(their, timestamp -> shared[0] = Math.min(shared[0], timestamp - 1));
            }
        }
        keyIndex.superseded().readAll((history, timestamp, later, laterTimestamp) -> {
            if (timestamp <= history.knownUpTo() && timestamp > watermark(theirs, history)) {
                shared[0] = Math.min(shared[0], timestamp - 1);
            }
        });
        return shared[0];
    }

    /** Takes in the writes of a state. */
    public interface Reader {
        void read(History history, long timestamp);
    }

    /**
     * Reads the state as it was when all writes up to a timestamp were known and none behind it, as far as that is
     * remembered.
     */
    public void readUpTo(long timestamp, Reader reader) {
        for (History history : keyIndex.histories().listed().values()) {
            history.timestampsBeyond(0, held -> {
                if (held <= timestamp) {
                    reader.read(history, held);
                }
            });
        }
        keyIndex.superseded().readAll((history, held, later, laterTimestamp) -> {
            if (held <= timestamp && laterTimestamp > timestamp && !history.tells(held)) {
                reader.read(history, held);
            }
        });
    }
}
