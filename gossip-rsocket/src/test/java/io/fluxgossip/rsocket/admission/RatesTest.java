package io.fluxgossip.rsocket.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.transport.internal.TokenBucket;
import java.net.InetSocketAddress;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the request rate limit per address. */
class RatesTest {

    private static final long SECOND = 1_000_000_000;

    private final Rates rates = new Rates(100);

    private static long admitted(TokenBucket rate, long from, long until) {
        return LongStream.range(0, 1_000)
                .map(i -> from + i * (until - from) / 1_000)
                .filter(rate::take)
                .count();
    }

    @Test
    void requestsAfterBurstAreAdmittedAtConfiguredRate() {
        TokenBucket rate = rates.of(new InetSocketAddress("10.0.0.1", 1));
        long now = System.nanoTime() + SECOND;
        assertThat(admitted(rate, now, now)).isEqualTo(100);
        assertThat(admitted(rate, now, now + 5 * SECOND)).isBetween(499L, 500L);
    }

    @Test
    void connectionsFromOneAddressShareOneBucket() {
        assertThat(rates.of(new InetSocketAddress("10.0.0.1", 1)))
                .isSameAs(rates.of(new InetSocketAddress("10.0.0.1", 2)))
                .isNotSameAs(rates.of(new InetSocketAddress("10.0.0.2", 1)));
    }
}
