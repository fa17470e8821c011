package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.store.History;
import io.fluxgossip.protocol.store.Replica;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The digest of one topic as one end of a connection has sent it to the other, updated by the changes sent since. */
final class RememberedDigest {

    /** Bounds the memory that a peer can occupy. No real replica lists this many origins. */
    static final int MAX_ORIGINS = 1 << 18;

    private final Map<NodeId, Long> watermarks = new HashMap<>();
    private long hash;

    /** Returns the hash that {@link Fingerprint#digest} has for these watermarks. */
    long hash() {
        return hash;
    }

    boolean hasRoomFor(Digest changes) {
        return watermarks.size() + changes.watermarks().size() <= MAX_ORIGINS;
    }

    void clear() {
        watermarks.clear();
        hash = 0;
    }

    /** Applies changed watermarks; 0 removes an origin. */
    void put(Digest changes) {
        changes.watermarks().forEach((origin, watermark) -> {
            Long before = watermark == 0 ? watermarks.remove(origin) : watermarks.put(origin, watermark);
            long hashed = Hashing.hash(origin);
            hash += Fingerprint.shareOf(hashed, watermark) - Fingerprint.shareOf(hashed, before == null ? 0 : before);
        });
    }

    /** Returns the watermarks in which the replica differs from this digest, with 0 for origins that it has retired. */
    Digest changes(Replica replica) {
        NavigableMap<NodeId, Long> changes = new TreeMap<>();
        if (replica.fingerprint().digest() != hash) {
            for (History history : replica.histories().values()) {
                if (history.watermark() != watermarks.getOrDefault(history.origin(), 0L)) {
                    changes.put(history.origin(), history.watermark());
                }
            }
            for (NodeId origin : watermarks.keySet()) {
                if (!replica.histories().containsKey(origin)) {
                    changes.put(origin, 0L);
                }
            }
        }
        return new Digest(changes);
    }

    Digest digest() {
        return new Digest(new TreeMap<>(watermarks));
    }
}
