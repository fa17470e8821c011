package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All members compute the same connected graph, and one more member changes only its own edges. */
class HashRingsTest {

    private static List<NodeId> members(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new NodeId("pod-" + i, 1))
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "4, 2", "7, 5", "40, 3", "100, 5", "300, 16"})
    void graphIsSymmetricAndConnected(int count, int degree) {
        List<NodeId> members = members(count);
        Set<NodeId> reached = new HashSet<>(members.subList(0, 1));
        Deque<NodeId> next = new ArrayDeque<>(reached);
        while (!next.isEmpty()) {
            NodeId node = next.remove();
            List<NodeId> neighbours = HashRings.neighbours(node, members, degree);
            assertThat(neighbours).doesNotContain(node).isSorted().hasSizeLessThanOrEqualTo(degree + degree % 2);
            for (NodeId neighbour : neighbours) {
                assertThat(HashRings.neighbours(neighbour, members, degree)).contains(node);
                if (reached.add(neighbour)) {
                    next.add(neighbour);
                }
            }
        }
        assertThat(reached).hasSize(count);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 16})
    void joinChangesOnlyTheNeighboursOfTheNewMember(int degree) {
        List<NodeId> after = members(100);
        for (NodeId joined : after.subList(0, 10)) {
            List<NodeId> before =
                    after.stream().filter(node -> !node.equals(joined)).toList();
            assertThat(before)
                    .filteredOn(node -> !HashRings.neighbours(node, before, degree)
                            .equals(HashRings.neighbours(node, after, degree)))
                    .isEqualTo(HashRings.neighbours(joined, after, degree));
        }
    }

    @Test
    void oddDegreeIsTheMeanNumberOfNeighbours() {
        List<NodeId> members = members(500);
        double mean = members.stream()
                .mapToInt(node -> HashRings.neighbours(node, members, 5).size())
                .average()
                .orElseThrow();
        assertThat(mean).isBetween(4.8, 5.2);
    }
}
