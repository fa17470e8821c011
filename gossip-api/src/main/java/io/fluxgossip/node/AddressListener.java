package io.fluxgossip.node;

import io.fluxgossip.model.Address;

/** Receives what the transport finds out about the address of its node. Safe from any thread. */
public interface AddressListener {

    /** Called when the machine has lost the address that the node advertises. */
    void onAddressLost(Address advertised);

    /** Called when the machine has the lost address again. */
    void onAddressRestored(Address advertised);
}
