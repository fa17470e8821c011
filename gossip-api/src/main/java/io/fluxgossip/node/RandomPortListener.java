package io.fluxgossip.node;

/** A host of a transport that wants to know if the system chooses its port. Such a node cannot be a seed. */
public interface RandomPortListener {

    /** Called before the port is opened. */
    void onRandomPort();
}
