package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pauses enlarge pushes, and must not limit the rate of bulk writes. */
class PushPausesTest {

    private static final NodeId WRITER = new NodeId("a", 1);

    private final PushPauses pauses = new PushPauses(0);

    private static Delta push(int entries, int valueBytes) {
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        List<Entry> written = LongStream.rangeClosed(1, entries)
                .mapToObj(number -> new Entry(Bytes.utf8("k" + number), value, new Version(number, WRITER)))
                .toList();
        return Delta.of(new Segment(WRITER, 0, entries, written));
    }

    @ParameterizedTest
    @CsvSource({"60, 1024", "600, 64", "40, 64"})
    void fullPushesOfAnySizeLeave5000TimesASecond(int entries, int valueBytes) {
        pauses.nanosAfter(push(1, 500_000), 0);
        for (int i = 0; i < 100; i++) {
            assertThat(pauses.nanosAfter(push(entries - i % 2, valueBytes), i * 200_000L))
                    .isZero();
        }
    }

    @Test
    void pauseGrowsWithAPushThatHadRoomForMore() {
        pauses.nanosAfter(push(600, 64), 0);

        assertThat(pauses.nanosAfter(push(1, 64), 0)).isZero();
        assertThat(pauses.nanosAfter(push(50, 64), 0)).isEqualTo(400_000);
        assertThat(pauses.nanosAfter(push(300, 64), 0)).isEqualTo(1_000_000);
    }
}
