package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.store.DeltaBuilder.Excerpt;
import io.fluxgossip.protocol.store.Replica;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the origins that a replica knows and their 64-bit hashes under one {@link SketchKey}.
 *
 * <p>Sketches, and the requests that follow from them, identify an origin by its hash, because the items of a sketch
 * must have a fixed size. An item is a hashed origin with a timestamp. In the sketch of a digest, that is the
 * watermark: the timestamp up to which all writes of the origin are held. In the sketch of a state, it is the timestamp
 * of a write.
 *
 * <p>The origins in the replica's digest are hashed at once. Recently retired origins, which have left the digest, are
 * hashed only when a peer names a hash that matches no other origin.
 */
public final class HashedOrigins {

    private final SketchKey.Hash hashFunction;
    private final Replica replica;
    private final Map<Long, NodeId> originsByHash = new HashMap<>();
    private final Map<NodeId, Long> hashesByOrigin = new HashMap<>();
    private boolean includesRetired;

    public HashedOrigins(SketchKey key, Replica replica) {
        this.hashFunction = key.hash();
        this.replica = replica;
        replica.histories().keySet().forEach(this::add);
    }

    private void add(NodeId origin) {
        long originHash = hashFunction.of(origin);
        originsByHash.put(originHash, origin);
        hashesByOrigin.put(origin, originHash);
    }

    /** Returns the version of a write with its origin hashed, as in the sketch of a state. */
    public HashedVersion hashedVersion(NodeId origin, long timestamp) {
        return new HashedVersion(hashOf(origin), timestamp);
    }

    /** Returns the origin that has this hash; null if the replica knows none. */
    @Nullable
    public NodeId resolveOrigin(long originHash) {
        if (!includesRetired && !originsByHash.containsKey(originHash)) {
            includesRetired = true;
            replica.recentlyRetired().forEach(this::add);
        }
        return originsByHash.get(originHash);
    }

    /** Returns the items for the sketch of a digest, one for each origin. */
    public List<CodedSymbol> digestItems(Digest digest) {
        return digest.watermarks().entrySet().stream()
                .map(watermark -> item(hashOf(watermark.getKey()), watermark.getValue()))
                .toList();
    }

    /**
     * Returns the writes that a peer has requested by their hashed versions, as many as fit the budget. Writes that are
     * no longer current, and writes of unknown origins, are left out.
     */
    public static Excerpt requestedWrites(DigestRequest.Writes request, Replica replica, Budget budget) {
        HashedOrigins origins = new HashedOrigins(request.key(), replica);
        NavigableSet<Version> wanted =
                new TreeSet<>(Comparator.comparing(Version::origin).thenComparingLong(Version::timestamp));
        for (HashedVersion version : request.wanted()) {
            NodeId origin = origins.resolveOrigin(version.origin());
            if (origin != null) {
                wanted.add(new Version(version.timestamp(), origin));
            }
        }
        return replica.deltaBuilder().writesWithVersions(wanted, budget);
    }

    private CodedSymbol item(long originHash, long watermark) {
        return new CodedSymbol(originHash, watermark, hashFunction.check(originHash, watermark), 1);
    }

    /** Returns the watermarks of a digest by the hashes of their origins, in a new map that the caller may modify. */
    public NavigableMap<Long, Long> hashedWatermarks(Digest digest) {
        NavigableMap<Long, Long> watermarksByHash = new TreeMap<>();
        digest.watermarks().forEach((origin, watermark) -> watermarksByHash.put(hashOf(origin), watermark));
        return watermarksByHash;
    }

    /** Converts watermarks by hash back into a digest. Hashes that match no known origin are left out. */
    public Digest resolveDigest(NavigableMap<Long, Long> watermarksByHash) {
        NavigableMap<NodeId, Long> resolved = new TreeMap<>();
        watermarksByHash.forEach((originHash, watermark) -> {
            NodeId origin = resolveOrigin(originHash);
            if (origin != null) {
                resolved.put(origin, watermark);
            }
        });
        return new Digest(resolved);
    }

    /** Returns the hash of an origin, whether or not the replica knows it. */
    long hashOf(NodeId origin) {
        Long cached = hashesByOrigin.get(origin);
        return cached == null ? hashFunction.of(origin) : cached;
    }

    SketchKey.Hash hashFunction() {
        return hashFunction;
    }
}
