package io.fluxgossip.examples.page;

import io.fluxgossip.examples.page.Frame.Conditions;
import io.fluxgossip.examples.page.Frame.LinkView;
import java.util.List;

/** What is known of the network between the nodes. */
public interface ObservedNetwork {

    /** Returns the open connections, once for each direction. */
    List<LinkView> links();

    /** Returns the injected faults. */
    Conditions conditions();

    /** The network of a node that runs alone in its process. */
    static ObservedNetwork unknown() {
        return new ObservedNetwork() {
            @Override
            public List<LinkView> links() {
                return List.of();
            }

            @Override
            public Conditions conditions() {
                return Conditions.UNKNOWN;
            }
        };
    }
}
