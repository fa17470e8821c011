package io.fluxgossip.model.internal;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Immutable settings that apply to all topics of a node.
 *
 * @param self the name and generation of this run of the node
 * @param maxClockAhead how far the timestamp of an entry may be ahead of this node's clock before it is refused; 1 ms
 *     or more
 * @param deltaBytes the size limit for the entries in one message, 1 or more; a larger entry is sent alone
 * @param maxLinks the number of connections that this node opens and keeps, 1 or more; it opens up to as many again for
 *     a short time
 * @param idleAfter how long a connection that no strategy needs stays open without traffic; 1 ms or more
 * @param announceAfter how long after the last push of an origin the node announces how far its history goes, so that a
 *     peer that has missed that push requests it. Twenty times the window of the topic is added; zero disables these
 *     announcements
 * @param pulls whether entries that a push or an announcement shows to be missing are requested at once; otherwise only
 *     the periodic exchanges find them
 * @param selection how the peer for the next exchange is selected
 * @param detection how the node detects failed members, if it keeps track of members itself
 * @param rights what other nodes may do with the topics of this node
 * @param jitter the fraction by which an interval varies at random, so that nodes do not synchronize; 0 to 0.5
 * @hidden
 */
public record NodeConfig(
        NodeId self,
        Duration maxClockAhead,
        int deltaBytes,
        double jitter,
        Timing timing,
        int maxLinks,
        Duration idleAfter,
        Duration announceAfter,
        boolean pulls,
        Selection selection,
        Detection detection,
        Rights rights) {

    /** The order in which a node selects peers for exchanges. */
    public enum Selection {
        /** Each peer once in random order, then again in a new order; no peer waits for more than two passes. */
        SHUFFLED,
        /** A random peer each time, independent of earlier choices; for comparison with the literature. */
        UNIFORM
    }

    /** The moments at which a node starts exchanges. */
    public enum Timing {
        /** Each node starts exchanges at its own offset within the interval, with jitter; for production. */
        PHASED,
        /** All nodes start exchanges at the multiples of the interval; for comparison with the literature. */
        ALIGNED,
        /**
         * The pauses are exponentially distributed, with the interval as the mean; for comparison with the literature.
         */
        EXPONENTIAL
    }

    /** The default of {@code maxClockAhead}: 1 minute. */
    public static final Duration MAX_CLOCK_AHEAD = Duration.ofMinutes(1);

    /** The default of {@code deltaBytes}: 64 KiB. */
    public static final int DELTA_BYTES = 64 << 10;

    /** The default of {@code jitter}: a tenth. */
    public static final double JITTER = 0.1;

    /** The default of {@code maxLinks}. */
    public static final int MAX_LINKS = 16;

    /** The default of {@code idleAfter}: 30 seconds. */
    public static final Duration IDLE_AFTER = Duration.ofSeconds(30);

    /** The default of {@code announceAfter}: 1 second. */
    public static final Duration ANNOUNCE_AFTER = Duration.ofSeconds(1);

    public NodeConfig {
        maxClockAhead = Durations.bounded(maxClockAhead);
        idleAfter = Durations.bounded(idleAfter);
        announceAfter = Durations.bounded(announceAfter);
        Objects.requireNonNull(self, "self");
        Objects.requireNonNull(timing, "timing");
        Objects.requireNonNull(selection, "selection");
        Objects.requireNonNull(rights, "rights");
        if (maxClockAhead.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("maxClockAhead must be at least 1 ms, was " + maxClockAhead
                    + "; typical values are 1 s (clocks kept by NTP) to 1 minute");
        }
        if (deltaBytes < 1) {
            throw new IllegalArgumentException(
                    "deltaBytes must be at least 1, was " + deltaBytes + "; typical values are 16 to 256 KiB");
        }
        if (!(jitter >= 0 && jitter <= 0.5)) {
            throw new IllegalArgumentException("jitter must be 0 to 0.5, was " + jitter);
        }
        if (maxLinks < 1) {
            throw new IllegalArgumentException("maxLinks must be at least 1, was " + maxLinks);
        }
        if (idleAfter.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("idleAfter must be at least 1 ms, was " + idleAfter);
        }
        if (announceAfter.isNegative()) {
            throw new IllegalArgumentException("announceAfter must be 0 or more, was " + announceAfter);
        }
    }

    /** Returns the default settings for this node. */
    public static NodeConfig of(NodeId self) {
        return new NodeConfig(
                self,
                MAX_CLOCK_AHEAD,
                DELTA_BYTES,
                JITTER,
                Timing.PHASED,
                MAX_LINKS,
                IDLE_AFTER,
                ANNOUNCE_AFTER,
                true,
                Selection.SHUFFLED,
                Detection.probing(),
                Rights.ALL);
    }

    /** Returns a copy with this {@code self}. */
    public NodeConfig withSelf(NodeId other) {
        return with(builder -> builder.self = other);
    }

    /** Returns a copy with this {@code maxClockAhead}. */
    public NodeConfig withMaxClockAhead(Duration ahead) {
        return with(builder -> builder.maxClockAhead = ahead);
    }

    /** Returns a copy with this {@code deltaBytes}. */
    public NodeConfig withDeltaBytes(int bytes) {
        return with(builder -> builder.deltaBytes = bytes);
    }

    /** Returns a copy with this {@code jitter}. */
    public NodeConfig withJitter(double share) {
        return with(builder -> builder.jitter = share);
    }

    /** Returns a copy with this {@code timing}. */
    public NodeConfig withTiming(Timing other) {
        return with(builder -> builder.timing = other);
    }

    /** Returns a copy with this {@code maxLinks}. */
    public NodeConfig withMaxLinks(int links) {
        return with(builder -> builder.maxLinks = links);
    }

    /** Returns a copy with this {@code idleAfter}. */
    public NodeConfig withIdleAfter(Duration idle) {
        return with(builder -> builder.idleAfter = idle);
    }

    /** Returns a copy with this {@code announceAfter}. */
    public NodeConfig withAnnounceAfter(Duration silence) {
        return with(builder -> builder.announceAfter = silence);
    }

    /** Returns a copy with this {@code pulls}. */
    public NodeConfig withPulls(boolean on) {
        return with(builder -> builder.pulls = on);
    }

    /** Returns a copy with this {@code selection}. */
    public NodeConfig withSelection(Selection other) {
        return with(builder -> builder.selection = other);
    }

    /** Returns a copy with this {@code detection}. */
    public NodeConfig withDetection(Detection other) {
        return with(builder -> builder.detection = other);
    }

    /** Whether this node accepts another one as a member; false if {@link Rights#mayJoin} throws. */
    public boolean admits(NodeId node) {
        try {
            return rights.mayJoin(node.name());
        } catch (Throwable undecided) {
            return false;
        }
    }

    /** Whether other nodes may do everything. */
    public boolean isOpenToAll() {
        return rights.equals(Rights.ALL);
    }

    /** Returns the access of a node to a topic; {@code NONE} if {@link Rights#of} throws or returns null. */
    public Rights.Access access(NodeId node, String topic) {
        try {
            return Objects.requireNonNullElse(rights.of(node.name(), topic), Rights.Access.NONE);
        } catch (Throwable undecided) {
            return Rights.Access.NONE;
        }
    }

    /** Returns a copy with this {@code rights}. */
    public NodeConfig withRights(Rights other) {
        return with(builder -> builder.rights = other);
    }

    private NodeConfig with(Consumer<Builder> change) {
        Builder builder = new Builder(this);
        change.accept(builder);
        return builder.finished();
    }

    /** A mutable copy of all components, with which the {@code with...} methods change one of them. */
    private static final class Builder {
        private NodeId self;
        private Duration maxClockAhead;
        private int deltaBytes;
        private double jitter;
        private Timing timing;
        private int maxLinks;
        private Duration idleAfter;
        private Duration announceAfter;
        private boolean pulls;
        private Selection selection;
        private Detection detection;
        private Rights rights;

        Builder(NodeConfig from) {
            self = from.self;
            maxClockAhead = from.maxClockAhead;
            deltaBytes = from.deltaBytes;
            jitter = from.jitter;
            timing = from.timing;
            maxLinks = from.maxLinks;
            idleAfter = from.idleAfter;
            announceAfter = from.announceAfter;
            pulls = from.pulls;
            selection = from.selection;
            detection = from.detection;
            rights = from.rights;
        }

        NodeConfig finished() {
            return new NodeConfig(
                    self,
                    maxClockAhead,
                    deltaBytes,
                    jitter,
                    timing,
                    maxLinks,
                    idleAfter,
                    announceAfter,
                    pulls,
                    selection,
                    detection,
                    rights);
        }
    }
}
