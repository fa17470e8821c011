package io.fluxgossip.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Forwarding a lease from node to node never extends the lifetime of its value. */
class LeaseTest {

    @Test
    void forwardedLeaseKeepsOnlyItsRemainingTime() {
        Lease held = new Lease(100, 100).heldAt(5_000);
        Lease sent = held.sentAt(5_070);
        assertThat(sent.endMillis()).as("what is left").isEqualTo(30);
        assertThat(sent.heldAt(9_000).endMillis()).isEqualTo(9_030);
    }

    @Test
    void remainingTimeIsCappedAtTheOriginalLifetime() {
        assertThat(new Lease(100, 1_000_000).heldAt(5_000).endMillis()).isEqualTo(5_100);
    }
}
