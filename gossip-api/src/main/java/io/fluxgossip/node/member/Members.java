package io.fluxgossip.node.member;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.stream.ChangeFeed;
import io.fluxgossip.node.stream.KeyedSubscription;
import io.fluxgossip.node.stream.Latest;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.MemberState.Phase;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/** The other members by name, as the core last reported them. Written within the loop, read from any thread. */
public final class Members {

    private static final int MAX_FORGOTTEN_MEMBERS = 64;

    private final ConcurrentSkipListMap<String, Member> members = new ConcurrentSkipListMap<>();
    private final ChangeFeed<String, Member> changes;
    private final AtomicInteger changed = new AtomicInteger();
    private final Subscribers revisions;
    private final MemberLog log;
    private volatile Census census = new Census(0, 0, 0, 0, 0);

    private final Map<String, Phase> phases = new ConcurrentHashMap<>();

    /** Whether the member that went last has failed, rather than left. */
    private volatile boolean lastHasFailed;

    /** Whether this node belongs to a cluster: then all members that it meets do. */
    private volatile boolean belongs;

    /** The addresses of those that have failed and are forgotten; of too many, those that were forgotten last. */
    private final Set<String> forgotten =
            Collections.synchronizedSet(Collections.newSetFromMap(new RecentMap<>(MAX_FORGOTTEN_MEMBERS)));

    /**
     * How many there are.
     *
     * @param present alive or suspected
     * @param joined those of them that belong to a cluster
     * @param staying those of them that do not leave it
     */
    public record Census(int present, int joined, int staying, int suspected, int failed) {}

    public Members(NodeId self, Scheduler timers, Scheduler delivery) {
        log = new MemberLog(self, timers);
        revisions = new Subscribers(timers, delivery);
        changes =
                new ChangeFeed<>(false, timers, delivery, () -> members.keySet().iterator(), members::get);
    }

    public Flux<MemberEvent> events() {
        return changes.<MemberEvent>flux(Events::new);
    }

    /** Returns the member as it is now. */
    public Member changed(MemberState memberState) {
        Member member =
                new Member(memberState.member(), memberState.address(), memberState.tags(), memberState.state());
        log.changed(members.put(member.name(), member), member);
        phases.put(member.name(), memberState.phase());
        if (!member.isPresent()) {
            lastHasFailed = member.state() == MemberStatus.FAILED;
        }
        census = count();
        revise();
        changes.changed(List.of(member), Member::name);
        return member;
    }

    private Census count() {
        int present = 0;
        int joined = 0;
        int staying = 0;
        int suspected = 0;
        int failed = 0;
        for (Member member : members.values()) {
            present += member.isPresent() ? 1 : 0;
            joined += isJoined(member) ? 1 : 0;
            staying += isJoined(member) && !isLeaving(member) ? 1 : 0;
            suspected += member.state() == MemberStatus.SUSPECTED ? 1 : 0;
            failed += member.state() == MemberStatus.FAILED ? 1 : 0;
        }
        return new Census(present, joined, staying, suspected, failed);
    }

    /** Whether failures have left this node alone. Those before the goodbye of its last peer do not count. */
    public boolean isAbandoned() {
        return lastHasFailed && census.joined() == 0 && census.failed() > 0;
    }

    public Census census() {
        return census;
    }

    /** A member that has been gone for so long that nothing is known of it any more. */
    public void forgotten(String name) {
        Member member = members.remove(name);
        phases.remove(name);
        if (member != null && member.state() == MemberStatus.FAILED) {
            forgotten.add(member.address());
        }
        census = count();
        revise();
        changes.changed(List.of(name), Function.identity());
    }

    /** The addresses of some that have failed, and may be there again. */
    public List<String> forgottenAt() {
        synchronized (forgotten) {
            return List.copyOf(forgotten);
        }
    }

    /** See {@link GossipNode#currentMembers}. */
    public List<Member> present() {
        return members.values().stream().filter(Member::isPresent).toList();
    }

    /** Whether a member is there and belongs to a cluster: what it holds counts. */
    boolean isJoined(Member member) {
        return member.isPresent() && (belongs || phases.get(member.name()) != Phase.JOINING);
    }

    /** Whether what a member is sent now may be lost with it. */
    public boolean isLeaving(Member member) {
        return phases.get(member.name()) == Phase.LEAVING;
    }

    /** Within the loop: this node belongs to a cluster from here on. */
    public void belong() {
        belongs = true;
        census = count();
    }

    /** The members that have to hold something before all hold it. */
    public List<Member> joined() {
        return members.values().stream().filter(this::isJoined).toList();
    }

    public boolean hasFailed(NodeId id) {
        Member member = members.get(id.name());
        return member != null && member.id().equals(id) && member.state() == MemberStatus.FAILED;
    }

    /** The members that have failed, as it seems from here. */
    public List<Member> failed() {
        return members.values().stream()
                .filter(member -> member.state() == MemberStatus.FAILED)
                .toList();
    }

    private void revise() {
        changed.incrementAndGet();
        revisions.changed();
    }

    /** Returns a number that increases after each change of a member. */
    public int changes() {
        return changed.get();
    }

    /** Emits {@link #changes()}, now and after changes. */
    public Flux<Integer> revisions() {
        return revisions.flux(subscriber -> new Latest<>(subscriber, revisions, changed::get));
    }

    /** Null if nothing is known of one that is called so. */
    @Nullable
    public Member named(String name) {
        return members.get(name);
    }

    public Collection<Member> all() {
        return members.values();
    }

    public int presentCount() {
        return census.present();
    }

    public void end() {
        changes.end();
        revisions.end();
    }

    /** One subscriber of {@link GossipNode#members()}. */
    private static final class Events extends KeyedSubscription<String, Member, MemberEvent> {

        /** What follows at once. */
        private @Nullable MemberEvent second;

        Events(CoreSubscriber<? super MemberEvent> subscriber, ChangeFeed<String, Member> feed) {
            super(subscriber, feed);
        }

        @Override
        @Nullable
        public MemberEvent next() {
            MemberEvent waiting = second;
            second = null;
            return waiting != null ? waiting : super.next();
        }

        @Override
        @Nullable
        public MemberEvent event(String name, @Nullable Member before, @Nullable Member now) {
            if (now == null) {
                return forgotten(before);
            }
            return before == null || !before.isPresent() ? arrived(now) : changed(before, now);
        }

        private static Member as(Member member, MemberStatus other) {
            return new Member(member.id(), member.address(), member.tags(), other);
        }

        /** One that the subscriber takes to be there is gone; whether it had failed or left is not known any more. */
        private static @Nullable MemberEvent forgotten(@Nullable Member before) {
            if (before == null || !before.isPresent()) {
                return null;
            }
            return new MemberEvent.Failed(as(before, MemberStatus.FAILED));
        }

        /** A new member may be suspected already: it has joined nevertheless, and was suspected afterwards. */
        private @Nullable MemberEvent arrived(Member now) {
            if (now.state() == MemberStatus.SUSPECTED) {
                second = new MemberEvent.Suspected(now);
                return new MemberEvent.Joined(as(now, MemberStatus.ALIVE));
            }
            return now.isPresent() ? new MemberEvent.Joined(now) : null;
        }

        private static MemberEvent changed(Member before, Member now) {
            if (now.isPresent() && !before.id().equals(now.id())) {
                return new MemberEvent.Restarted(now, before.id());
            }
            return switch (now.state()) {
                case ALIVE ->
                    before.state() == MemberStatus.SUSPECTED
                            ? new MemberEvent.Recovered(now)
                            : new MemberEvent.Updated(now);
                case SUSPECTED -> new MemberEvent.Suspected(now);
                case FAILED -> new MemberEvent.Failed(now);
                case LEFT -> new MemberEvent.Left(now);
            };
        }
    }
}
