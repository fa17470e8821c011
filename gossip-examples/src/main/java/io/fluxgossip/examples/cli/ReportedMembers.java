package io.fluxgossip.examples.cli;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.MemberEvent;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prints events about the other members, one JSON line each, and stores their present state. */
final class ReportedMembers {

    private static final Logger LOG = LoggerFactory.getLogger(ReportedMembers.class);

    private final GossipNode node;
    private final JsonLines events;
    private final NavigableMap<String, Member> members = new ConcurrentSkipListMap<>();

    ReportedMembers(GossipNode node, JsonLines events) {
        this.node = node;
        this.events = events;
    }

    /** Prints member events from now on, until the node is closed. */
    void follow() {
        node.members().subscribe(this::onEvent, failure -> LOG.error("members are no longer reported", failure));
    }

    private void onEvent(MemberEvent event) {
        Member member = event.member();
        members.put(member.name(), member);
        events.write(JsonLines.event("member").put("kind", kindOf(event)).put("name", member.name()));
    }

    private static String kindOf(MemberEvent event) {
        return switch (event) {
            case MemberEvent.Joined _ -> "joined";
            case MemberEvent.Updated _ -> "updated";
            case MemberEvent.Failed _ -> "failed";
            case MemberEvent.Left _ -> "left";
            case MemberEvent.Suspected _ -> "suspected";
            case MemberEvent.Recovered _ -> "recovered";
            case MemberEvent.Restarted _ -> "restarted";
        };
    }

    /** Returns the last known state of each member, sorted by name. */
    List<Member> now() {
        return List.copyOf(members.values());
    }
}
