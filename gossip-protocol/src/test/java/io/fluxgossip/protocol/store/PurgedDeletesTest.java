package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import org.junit.jupiter.api.Test;

/** The evidence of deletes is bounded. */
class PurgedDeletesTest {

    @Test
    void oldestDeleteBeyondTheLimitIsForgotten() {
        PurgedDeletes deletes = new PurgedDeletes();
        for (long key = 0; key <= PurgedDeletes.MAX_REMEMBERED; key++) {
            deletes.add(key, new Version(100 + key, new NodeId("x", 1)));
        }

        assertThat(deletes.versionOf(0)).isNull();
        assertThat(deletes.versionOf(1)).isNotNull();
    }
}
