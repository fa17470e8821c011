package io.fluxgossip.rsocket.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests which connection is evicted when the waiting room is full. */
class WaitingRoomTest {

    private final WaitingRoom room = new WaitingRoom(8);
    private final List<String> gone = new ArrayList<>();

    private Disposable enter(String name, String address) {
        return room.enter(new InetSocketAddress(address, 1), () -> gone.add(name));
    }

    @Test
    void longestWaitingConnectionIsEvictedFirst() {
        for (int i = 0; i < 10; i++) {
            enter("peer " + i, "10.0.0." + i);
        }
        assertThat(gone).containsExactly("peer 0", "peer 1");
        assertThat(room.size()).isEqualTo(8);
    }

    @Test
    void addressOverQuarterOfCapacityEvictsItsOwnOldestConnection() {
        enter("quiet", "10.0.0.1");
        enter("loud 0", "10.0.0.2");
        enter("loud 1", "10.0.0.2");
        enter("loud 2", "10.0.0.2");
        assertThat(gone).containsExactly("loud 0");
    }

    @Test
    void ipv6AddressesOfOneSlash64ShareOneQuota() {
        enter("v6 0", "2001:db8::1");
        enter("v6 1", "2001:db8::2");
        enter("v6 2", "2001:db8:0:0:ffff::3");
        enter("another", "2001:db8:0:1::1");
        assertThat(gone).containsExactly("v6 0");
    }

    @Test
    void disposedConnectionFreesItsSlot() {
        for (int i = 0; i < 100; i++) {
            enter("peer " + i, "10.0.0.1").dispose();
        }
        assertThat(gone).isEmpty();
        assertThat(room.size()).isZero();
    }
}
