package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import io.fluxgossip.protocol.message.MemberState;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The queue of member states that are still to be gossiped. {@link MemberGossip} fills each exchange and answer
 * from it. A change is sent a limited number of times, as in SWIM. A peer whose table differs is also sent a
 * <i>slice</i>: consecutive rows of the whole table.
 */
final class MemberUpdates {

    /** Usual number of member states in a slice. */
    static final int SLICE_SIZE = 32;

    /** SWIM's retransmit factor: an update is sent this many times log2 of the size of the cluster. */
    private static final int SENDS_PER_DOUBLING = 3;

    /** Number of equal tables in a row after which the queued changes count as known to the cluster. */
    private static final int EQUAL_TABLES_UNTIL_KNOWN = 4;

    private final CoreContext context;
    private final MemberTable table;

    /** The number of remaining sends by node name, including this node's own; the next to be sent comes first. */
    private final Map<String, Integer> sendsLeft = new LinkedHashMap<>();

    /** The name with which the previous slice ended, whichever peer received it; empty before the first slice. */
    private String lastSlicedName = "";

    private long equalTablesInARow;

    MemberUpdates(CoreContext context, MemberTable table) {
        this.context = context;
        this.table = table;
    }

    /** Queues the changed state of a node at the end, with the full number of sends. */
    void enqueue(String name) {
        int doublings = 64 - Long.numberOfLeadingZeros(table.presentCount() + 1L);
        sendsLeft.remove(name);
        sendsLeft.put(name, SENDS_PER_DOUBLING * doublings);
        equalTablesInARow = 0;
    }

    /**
     * Records whether a peer's table is equal to this node's. After several equal ones, the states of alive members are
     * not sent any more; a peer that still lacks one is sent slices. Other states stay, since the comparison covers
     * neither accusers nor the reason of an absence.
     */
    void onTablesCompared(boolean areEqual) {
        equalTablesInARow = areEqual ? equalTablesInARow + 1 : 0;
        if (equalTablesInARow == EQUAL_TABLES_UNTIL_KNOWN) {
            sendsLeft.keySet().removeIf(name -> {
                Row row = table.getByName(name);
                return row != null && row.memberState().state() == MemberStatus.ALIVE;
            });
        }
    }

    /**
     * Adds queued states while the batch has room. Each then moves to the end of the queue, or leaves it after its last
     * send.
     */
    void addRecentChanges(MemberStateBatch batch, MemberState self) {
        for (int unvisited = sendsLeft.size(); unvisited > 0 && batch.hasRoom(); unvisited--) {
            String name = sendsLeft.keySet().iterator().next();
            int sends = Objects.requireNonNull(sendsLeft.remove(name));
            MemberState memberState = name.equals(context.self().name()) ? self : stateToSend(name);
            if (memberState != null) {
                batch.put(memberState);
                if (sends > 1) {
                    sendsLeft.put(name, sends - 1);
                }
            }
        }
    }

    /** Returns the state of another member; null if the member has been forgotten, or is accused privately. */
    private @Nullable MemberState stateToSend(String name) {
        Row row = table.getByName(name);
        return row == null || row.isPrivate() ? null : withRandomAccuser(row);
    }

    /**
     * Adds up to {@code count} states in the order of names, continuing after the previous slice and wrapping around.
     */
    void addSlice(MemberStateBatch batch, int count) {
        NavigableMap<String, Row> all = table.byName();
        Iterator<Map.Entry<String, Row>> rest =
                all.tailMap(lastSlicedName, false).entrySet().iterator();
        for (int i = 0; i < Math.min(count, all.size()) && batch.hasRoom(); i++) {
            if (!rest.hasNext()) {
                rest = all.entrySet().iterator();
            }
            Map.Entry<String, Row> next = rest.next();
            lastSlicedName = next.getKey();
            if (!next.getValue().isPrivate()) {
                batch.put(withRandomAccuser(next.getValue()));
            }
        }
    }

    /**
     * Returns the state of a member. A state names only one of the nodes that suspect the member, so one is drawn at
     * random each time, and peers gradually learn all of them.
     */
    private MemberState withRandomAccuser(Row row) {
        MemberState memberState = row.memberState();
        if (memberState.state() != MemberStatus.SUSPECTED || row.accusers().size() < 2) {
            return memberState;
        }
        List<NodeId> accusers = List.copyOf(row.accusers());
        return memberState.as(
                MemberStatus.SUSPECTED, accusers.get(context.random().nextInt(accusers.size())));
    }
}
