package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.ExchangeSwitches;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plan that follows from a peer's digest. */
class ComparisonTest {

    private static final NodeId SELF = new NodeId("a", 1);
    private static final NodeId OTHER = new NodeId("b", 1);

    /**
     * @param own number of entries that this node has written
     * @param peer the peer's digest: empty, one that has 1 of these entries and some of its own, or one of many origins
     *     that this node does not know
     * @param facts what differs from a regular exchange between two members with all switches on
     */
    @ParameterizedTest(name = "{0} entries, peer is {1}, {2}: {3}")
    @CsvSource(delimiter = '|', textBlock = """
        10  | mixed   |                       | push LACKING, request
        300 | mixed   |                       | push LACKING, request
        10  | mixed   | push-only             | push LACKING
        10  | mixed   | pull-only             | push NOTHING, request
        10  | mixed   | pull-only initial     | push REST_OF_FETCH, request
        10  | mixed   | push-only initial     | push REST_OF_FETCH, request
        10  | mixed   | no-source initial     | push REST_OF_FETCH
        10  | empty   |                       | push REST_OF_FETCH
        300 | empty   |                       | push LEFT_TO_PEER
        300 | empty   | leaving               | push LACKING
        300 | empty   | observer              | push LACKING
        300 | mixed   | initial               | push LEFT_TO_PEER, request
        300 | mixed   | initial stalled       | push LACKING, request
        300 | mixed   | fetching              | push LACKING, request
        300 | mixed   | fetching no-offers    | push LEFT_TO_PEER, request
        10  | mixed   | fetching no-offers    | push REST_OF_FETCH, request
        300 | mixed   | stalled no-offers     | push LACKING, request
        10  | mixed   | full                  | send own digest
        1   | mixed   | full                  | push LACKING, request
        10  | mixed   | full push-only        | push LACKING
        10  | mixed   | full no-source        | push NOTHING
        10  | unknown |                       | stream all
        10  | unknown | leaving               | push LACKING, request
        10  | unknown | no-source             | push LACKING
        """)
    void planFollowsFromTheDigestsAndTheSituation(int own, String peer, @Nullable String facts, String expected) {
        List<String> set = facts == null ? List.of() : List.of(facts.split(" ", -1));
        Replica replica = Replica.empty(TopicConfig.of("t"), SELF);
        for (int i = 1; i <= own; i++) {
            replica.write(new PendingWrite(Bytes.utf8("k" + i), Bytes.EMPTY), i, 0);
        }
        Comparison comparison = new Comparison(
                replica,
                new ExchangeSwitches(!set.contains("push-only"), !set.contains("pull-only"), true),
                set.contains("initial"),
                new Comparison.Self(set.contains("leaving"), set.contains("observer")),
                new Comparison.Peer(!set.contains("no-source"), !set.contains("no-offers"), leftToFetch(set)));

        Digest theirs = digestOf(peer);

        Comparison.Plan plan = comparison.plan(theirs, theirs.watermarks().size(), set.contains("full"));

        assertThat(describe(plan)).isEqualTo(expected);
    }

    private static @Nullable Digest leftToFetch(List<String> facts) {
        if (facts.contains("stalled")) {
            return Digest.of(SELF, 1);
        }
        return facts.contains("fetching") ? Digest.EMPTY : null;
    }

    private static Digest digestOf(String peer) {
        NavigableMap<NodeId, Long> watermarks = new TreeMap<>();
        if (peer.equals("mixed")) {
            watermarks.putAll(Map.of(SELF, 1L, OTHER, 7L));
        } else if (peer.equals("unknown")) {
            IntStream.rangeClosed(0, SketchOffers.MAX_DIGEST_ORIGINS)
                    .forEach(i -> watermarks.put(new NodeId("n" + i, 1), 1L));
        }
        return new Digest(watermarks);
    }

    private static String describe(Comparison.Plan plan) {
        if (plan instanceof Comparison.Transfer transfer) {
            return "push " + transfer.push()
                    + (transfer.mayRequest() && !transfer.behind().isEmpty() ? ", request" : "");
        }
        return plan instanceof Comparison.StreamAll ? "stream all" : "send own digest";
    }
}
