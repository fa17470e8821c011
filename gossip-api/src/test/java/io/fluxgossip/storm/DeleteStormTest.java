package io.fluxgossip.storm;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A deleted value does not return when its delete is forgotten, and no other value is lost for that. */
@Tag("storm")
class DeleteStormTest {

    @Test
    void deletedValuesStayDeletedAndAllOthersStay() {
        StormSeeds.each(
                "storm of deletes", SampleSize.of(50, 1_000), List.of(DeleteStorm.Check.values()), new DeleteStorm());
    }
}
