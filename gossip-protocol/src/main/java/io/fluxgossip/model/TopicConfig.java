package io.fluxgossip.model;

import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.model.internal.Names;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Immutable settings of a topic on one node. Only the name has to be the same on all nodes.
 *
 * @param name 1 to {@value #MAX_NAME_BYTES} bytes of UTF-8; must not begin with {@code $}, which marks built-in topics
 * @param tombstoneTtl how long a delete is remembered; 1 ms or more
 * @param fsync when writes are forced to the disk; null for a topic that is only in memory
 * @param isPartial whether this node is ready even if its limits allow only a part of the topic
 * @param topology the graph along which updates travel in both modes; null if there is none
 * @param isOrdered whether this node applies the writes of each origin in their order, and in whole steps
 */
public record TopicConfig(
        String name,
        Mode mode,
        Dissemination dissemination,
        Reconciliation reconciliation,
        Exchanges exchanges,
        Limits limits,
        Duration tombstoneTtl,
        @Nullable Fsync fsync,
        boolean isPartial,
        @Nullable Topology topology,
        boolean isOrdered) {

    /** The default of {@code tombstoneTtl}: 1 day. */
    public static final Duration TOMBSTONE_TTL = Duration.ofDays(1);

    /** The longest name, in bytes of UTF-8. */
    public static final int MAX_NAME_BYTES = 255;

    public TopicConfig {
        int bytes = Names.bytes(name);
        if (bytes == 0 || bytes > MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    "a topic name must have 1 to " + MAX_NAME_BYTES + " bytes of UTF-8, this one has " + bytes);
        }
        Objects.requireNonNull(mode, "mode");
        Objects.requireNonNull(dissemination, "dissemination");
        Objects.requireNonNull(reconciliation, "reconciliation");
        Objects.requireNonNull(exchanges, "exchanges");
        Objects.requireNonNull(limits, "limits");
        tombstoneTtl = Durations.bounded(tombstoneTtl);
        if (tombstoneTtl.toMillis() < 1) {
            throw new IllegalArgumentException("tombstoneTtl must be at least 1 ms, was " + tombstoneTtl
                    + "; typical is 1 d, and it should be longer than nodes stay away");
        }
    }

    /**
     * Returns the defaults: sync mode, {@link Dissemination#auto}, {@link Reconciliation#auto()}, {@link
     * Limits#DEFAULT}.
     */
    public static TopicConfig of(String name) {
        return new TopicConfig(
                name,
                Mode.sync(),
                Dissemination.auto(),
                Reconciliation.auto(),
                Exchanges.PUSH_PULL,
                Limits.DEFAULT,
                TOMBSTONE_TTL,
                null,
                false,
                null,
                false);
    }

    /** Returns a copy with this {@code mode}. */
    public TopicConfig withMode(Mode mode) {
        return with(builder -> builder.mode = mode);
    }

    /** Returns a copy with this {@code dissemination}. */
    public TopicConfig withDissemination(Dissemination dissemination) {
        return with(builder -> builder.dissemination = dissemination);
    }

    /** Returns a copy with this {@code reconciliation}. */
    public TopicConfig withReconciliation(Reconciliation reconciliation) {
        return with(builder -> builder.reconciliation = reconciliation);
    }

    /** Returns a copy with this {@code exchanges}. */
    public TopicConfig withExchanges(Exchanges exchanges) {
        return with(builder -> builder.exchanges = exchanges);
    }

    /** Returns a copy with this {@code tombstoneTtl}. */
    public TopicConfig withTombstoneTtl(Duration ttl) {
        return with(builder -> builder.tombstoneTtl = ttl);
    }

    /** Returns a copy with this {@code limits}. */
    public TopicConfig withLimits(Limits limits) {
        return with(builder -> builder.limits = limits);
    }

    /** Returns a copy with this {@code fsync}. */
    public TopicConfig withFsync(Fsync fsync) {
        return with(builder -> builder.fsync = fsync);
    }

    /** Returns a copy with this {@code isPartial}. */
    public TopicConfig withPartial(boolean isPartial) {
        return with(builder -> builder.isPartial = isPartial);
    }

    /** Returns a copy with this {@code topology}. */
    public TopicConfig withTopology(@Nullable Topology topology) {
        return with(builder -> builder.topology = topology);
    }

    /** Returns a copy with this {@code isOrdered}. */
    public TopicConfig withOrdered(boolean isOrdered) {
        return with(builder -> builder.isOrdered = isOrdered);
    }

    /** Whether the topic is stored on the disk. */
    public boolean isDurable() {
        return fsync != null;
    }

    private TopicConfig with(Consumer<Builder> change) {
        Builder builder = new Builder(this);
        change.accept(builder);
        return builder.finished();
    }

    /** A mutable copy of all components, with which the {@code with...} methods change one of them. */
    private static final class Builder {
        private final String name;
        private Mode mode;
        private Dissemination dissemination;
        private Reconciliation reconciliation;
        private Exchanges exchanges;
        private Limits limits;
        private Duration tombstoneTtl;
        private @Nullable Fsync fsync;
        private boolean isPartial;
        private @Nullable Topology topology;
        private boolean isOrdered;

        Builder(TopicConfig from) {
            name = from.name;
            mode = from.mode;
            dissemination = from.dissemination;
            reconciliation = from.reconciliation;
            exchanges = from.exchanges;
            limits = from.limits;
            tombstoneTtl = from.tombstoneTtl;
            fsync = from.fsync;
            isPartial = from.isPartial;
            topology = from.topology;
            isOrdered = from.isOrdered;
        }

        TopicConfig finished() {
            return new TopicConfig(
                    name,
                    mode,
                    dissemination,
                    reconciliation,
                    exchanges,
                    limits,
                    tombstoneTtl,
                    fsync,
                    isPartial,
                    topology,
                    isOrdered);
        }
    }
}
