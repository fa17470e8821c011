package io.fluxgossip.examples.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.examples.page.Arrivals.Sighting;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The order in which the page lists the nodes that have a write. */
class ArrivalsTest {

    private final Arrivals arrivals = new Arrivals(() -> Set.of("a", "b"));

    private void see(String node, String writer) {
        arrivals.note(new Sighting(node, "flags", "colour", "red", new Version(1, new NodeId(writer, 1))), true);
    }

    @Test
    void theWriterHasAWriteFirstEvenIfAnotherNodeReportsItEarlier() {
        see("b", "a");
        see("a", "a");
        assertThat(arrivals.last().get(0).arrivals()).containsEntry("a", 0.0).containsKey("b");
    }

    @Test
    void anAnnouncedWriteIsTimedFromItsAnnouncement() {
        arrivals.await("flags", "colour", null);
        double announced = arrivals.millis();
        see("b", "a");
        assertThat(arrivals.last().get(0).at()).isLessThanOrEqualTo(announced);
    }

    @Test
    void aWriterInAnotherProcessIsNotListed() {
        see("b", "elsewhere");
        assertThat(arrivals.last().get(0).arrivals()).containsOnlyKeys("b");
    }

    @Test
    void aLaterWriteReplacesAFollowedOneAlsoIfItIsNotFollowedItself() {
        see("a", "a");

        boolean isFollowed =
                arrivals.note(new Sighting("b", "flags", "colour", "blue", new Version(2, new NodeId("b", 1))), false);

        assertThat(isFollowed).isFalse();
        assertThat(arrivals.last().get(0).replacedOn()).containsExactly("b");
    }
}
