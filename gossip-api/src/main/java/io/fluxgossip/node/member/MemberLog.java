package io.fluxgossip.node.member;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.internal.ProgressLog;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.ThrottledLog;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Logs members that join, return, restart, leave and fail, for {@link Members}. A failure is a warning. The rate of
 * lines is limited. Suspicions are not logged, since most of them are wrong.
 */
final class MemberLog {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeId self;
    private final ThrottledLog lines;
    private final ThrottledLog warnings;

    MemberLog(NodeId self, Scheduler timers) {
        this.self = self;
        this.lines = new ThrottledLog(() -> timers.now(TimeUnit.MILLISECONDS), line -> ProgressLog.info("{}", line));
        this.warnings = new ThrottledLog(() -> timers.now(TimeUnit.MILLISECONDS), line -> LOG.warn("{}", line));
    }

    /** Logs an arrival, a departure or a restart; {@code previous} is null for a member that was unknown. */
    void logChange(@Nullable Member previous, Member current) {
        if (previous == null || !previous.isPresent()) {
            if (current.isPresent()) {
                write(current, previous == null ? "has joined" : "is back");
            }
        } else if (!current.isPresent()) {
            if (current.state() == MemberStatus.LEFT) {
                write(current, "has left");
            } else {
                warnings.write(describe(current, "has failed: it does not answer"));
            }
        } else if (!current.id().equals(previous.id())) {
            write(current, "has restarted");
        }
    }

    private void write(Member member, String event) {
        lines.write(describe(member, event));
    }

    private String describe(Member member, String event) {
        String at = member.address().isEmpty() ? "" : " at " + member.address();
        return self + ": " + member.name() + at + " " + event;
    }
}
