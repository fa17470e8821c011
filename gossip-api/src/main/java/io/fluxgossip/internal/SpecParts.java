package io.fluxgossip.internal;

import io.fluxgossip.Codec;
import io.fluxgossip.codec.EventCodec;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.merge.MergeKind;
import io.fluxgossip.protocol.merge.MergeSettings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a {@link io.fluxgossip.TopicSpec} that are not among its public settings.
 *
 * @param failsOnUnreadable whether streams end with an error if a value cannot be decoded
 * @param merging how concurrent writes merge; null if the last one wins
 * @param lease lifetime of values that are written without one; null without a limit
 */
public record SpecParts<K, V>(
        Codec<K> keys,
        Codec<V> values,
        boolean failsOnUnreadable,
        @Nullable MergeSettings merging,
        @Nullable Lease lease) {

    /** Whether the entries of the topic are events. */
    public boolean isOfEvents() {
        return values instanceof EventCodec<?>;
    }

    /**
     * Names the settings in which two unequal specs differ, for an error message. Printing both specs would not be
     * enough, since different codecs or functions may have the same text.
     */
    public String difference(TopicConfig config, SpecParts<?, ?> other, TopicConfig otherConfig) {
        if (isOfEvents() != other.isOfEvents() || mergeKind() != other.mergeKind()) {
            return "the kind of topic. Give each kind a name of its own";
        }
        Map<String, @Nullable Object> differing = settings(config);
        differing.entrySet().removeAll(other.settings(otherConfig).entrySet());
        return String.join(", and in ", differing.keySet()) + ". Keep the spec in a constant";
    }

    private @Nullable MergeKind mergeKind() {
        return merging == null ? null : merging.kind();
    }

    private Map<String, @Nullable Object> settings(TopicConfig config) {
        Map<String, @Nullable Object> byName = new LinkedHashMap<>();
        byName.put("mode", config.mode());
        byName.put("dissemination", config.dissemination());
        byName.put("reconciliation", config.reconciliation());
        byName.put("exchanges", config.exchanges());
        byName.put("topology", config.topology());
        byName.put("tombstoneTtl", config.tombstoneTtl());
        byName.put("maxKeys", config.limits().maxKeys());
        byName.put("maxEntryBytes", config.limits().maxEntryBytes());
        byName.put("maxTombstones", config.limits().maxTombstones());
        byName.put("maxBytes", config.limits().maxBytes());
        byName.put("durable", config.fsync());
        byName.put("partial", config.isPartial());
        byName.put("ordered", config.isOrdered());
        byName.put("failOnUnreadable", failsOnUnreadable);
        byName.put(isOfEvents() ? "keep" : "expiring", merging == null ? lease : merging.ttlMillis());
        byName.put("owned", merging != null && merging.owned());
        byName.put("the codec of the keys", keys);
        byName.put("the codec of the values, or its mapper or merge function", values);
        return byName;
    }
}
