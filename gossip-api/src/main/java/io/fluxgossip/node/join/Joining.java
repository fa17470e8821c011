package io.fluxgossip.node.join;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.node.join.SeedSearch.Evidence;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.settings.NodeSettings;
import io.fluxgossip.protocol.GossipCore;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Determines whether this node belongs to a cluster: it has met a member of one, or the evidence shows that it is the
 * first. docs/lifecycle.md has the rules. Used within the loop.
 */
public final class Joining {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** How long a node whose seeds all look for a cluster themselves waits for one that has found it. */
    private static final long ALL_JOINING_MILLIS = 1_000;

    /** More members than there ever are. */
    private static final int MORE_THAN_ALL_MEMBERS = 1 << 30;

    /** No evidence makes this node the first. */
    private static final long NEVER = Long.MAX_VALUE;

    private final Loop loop;
    private final GossipCore core;
    private final Members members;
    private final SeedSearch search;
    private final NodeSettings settings;

    private final List<Wait> waiting = new ArrayList<>();

    /** Somebody who needs to know who the other members are: all of them, or enough. */
    private record Wait(Enough enough, MonoSink<Integer> sink) {}

    /** Judges whether so many other members are enough to go on. */
    @FunctionalInterface
    public interface Enough {
        boolean is(int known, int unknown);
    }

    private volatile boolean joined;
    private volatile List<String> unreached = List.of();

    /** Whether this node has known as many members as its peers, at least once. */
    private volatile boolean knewAll;

    /** Whether evidence says that nobody else is there. */
    private boolean first;

    // Of the evidence at hand

    private int seen = -1;
    private List<String> reasons = List.of("no other member has been found yet");

    /** Since when it supports the present rule. */
    private long sinceMillis;

    private long limitMillis = NEVER;
    private long armedForMillis = NEVER;
    private long begunMillis;

    public Joining(Loop loop, GossipCore core, Members members, SeedSearch search, NodeSettings settings) {
        this.loop = loop;
        this.core = core;
        this.members = members;
        this.search = search;
        this.settings = settings;
        this.joined = settings.isFirst();
        this.first = joined;
        this.knewAll = joined;
        if (joined) {
            members.belong();
        }
    }

    /** From any thread: whether this node belongs to a cluster. */
    public boolean isOver() {
        return joined;
    }

    /** From any thread: whether this node has joined, and has known as many members as its peers at least once. */
    public boolean hasKnownAll() {
        return knewAll;
    }

    /** Whether evidence says that no other member is there. Judged only while none is known to be there. */
    boolean isFirst() {
        return first;
    }

    /** From any thread: members that have failed, if this node sees no other: it may be the one that is cut off. */
    public int cutOff() {
        Members.Census census = members.census();
        return joined && census.present() == 0 ? census.failed() : 0;
    }

    /** At the end of an input. */
    public void review(long nowMillis) {
        begunMillis = begunMillis == 0 ? nowMillis : begunMillis;
        if (members.census().joined() > 0) {
            first = false;
            begunMillis = nowMillis;
            seen = -1;
            join("has joined a cluster");
            knewAll = knewAll || core.unknownMembers() == 0;
        } else if (!first) {
            judge(nowMillis);
        }
        if (joined && !waiting.isEmpty()) {
            int unknown = unknown();
            List<Wait> served = waiting.stream()
                    .filter(wait -> wait.enough.is(members.presentCount(), unknown))
                    .toList();
            waiting.removeAll(served);
            served.forEach(wait -> wait.sink.success(unknown));
        }
    }

    private void judge(long nowMillis) {
        int changes = search.changes() + members.changes();
        if (changes != seen) {
            seen = changes;
            Evidence now = search.evidence();
            reasons = reasons(now);
            unreached = search.unreached();
            long limit = limitMillis(now);
            if (limit != limitMillis) {
                limitMillis = limit;
                sinceMillis = limit == settings.joining().unansweredMillis() ? begunMillis : nowMillis;
            }
        }
        if (limitMillis == NEVER) {
            return;
        }
        long left = sinceMillis + limitMillis - nowMillis;
        if (left <= 0) {
            first = true;
            knewAll = true;
            join("is the first of its cluster");
        } else if (armedForMillis == NEVER || armedForMillis > nowMillis + left) {
            armedForMillis = nowMillis + left;
            loop.later(() -> loop.submit(() -> armedForMillis = NEVER), left);
        }
    }

    /** How long this evidence has to last until this node is the first; the first rule that applies decides. */
    private long limitMillis(Evidence now) {
        int others = now.all() - now.self();
        Members.Census census = members.census();
        if (joined && knewAll && census.present() == 0 && census.failed() == 0) {
            return 0; // all others have said goodbye
        }
        if (now.refusal().isPresent()) {
            return NEVER;
        }
        if (settings.joining().expectedMembers() > 0) {
            return members.presentCount() + 1 >= settings.joining().expectedMembers() ? 0 : NEVER;
        }
        if (!settings.hasSeeds() || (now.all() > 0 && others == 0)) {
            return 0;
        }
        if (others > 0 && now.joining() == others) {
            return Math.min(ALL_JOINING_MILLIS, settings.joining().withinMillis());
        }
        int known = now.self() + now.joining() + now.closed();
        return now.listed() && 2 * known >= now.all() + (now.all() > 0 ? 1 : 0)
                ? settings.joining().withinMillis()
                : settings.joining().unansweredMillis();
    }

    private void join(String how) {
        if (!joined) {
            joined = true;
            members.belong();
            loop.carryOut(core.joined(loop.now()));
            LOG.info("{} {}", loop.id(), how);
        }
    }

    /** Why this node belongs to no cluster yet, for people. */
    public List<String> reasons() {
        return reasons;
    }

    private List<String> reasons(Evidence now) {
        if (now.refusal().isPresent()) {
            return List.of(now.refusal().get());
        }
        if (settings.joining().expectedMembers() > 0) {
            return List.of((members.presentCount() + 1) + " of "
                    + settings.joining().expectedMembers() + " expected members are there");
        }
        List<String> all = new ArrayList<>(List.of("no other member has been found yet"));
        all.addAll(search.failures());
        return List.copyOf(all);
    }

    /** The node is closed. */
    public void end() {
        List<Wait> left = List.copyOf(waiting);
        waiting.clear();
        left.forEach(wait -> wait.sink.error(new NodeClosedException(loop.id().toString())));
    }

    /** From any thread: what this node looks for and has not found; never empty while it does. */
    public List<String> unreached() {
        List<String> seeds = unreached;
        return seeds.isEmpty() ? List.of("seeds") : seeds;
    }

    private int unknown() {
        return knewAll ? 0 : core.unknownMembers();
    }

    /** From any thread: completes when this node belongs to a cluster, and knows the members that its peers know. */
    public Mono<Void> whenAllAreKnown() {
        return whenKnown((known, unknown) -> unknown == 0).then();
    }

    /** From any thread: emits how many members are still unknown when this node knows enough of them. */
    public Mono<Integer> whenKnown(Enough enough) {
        return Mono.defer(() -> knewAll || enough.is(0, MORE_THAN_ALL_MEMBERS)
                ? Mono.just(0)
                : await(enough).publishOn(loop.delivery()));
    }

    private Mono<Integer> await(Enough enough) {
        return Mono.create(sink -> {
            Wait wait = new Wait(enough, sink);
            sink.onCancel(() -> loop.run(() -> waiting.remove(wait)));
            loop.run(() -> {
                if (loop.isClosed()) {
                    sink.error(new NodeClosedException(loop.id().toString()));
                } else {
                    waiting.add(wait);
                }
            });
        });
    }
}
