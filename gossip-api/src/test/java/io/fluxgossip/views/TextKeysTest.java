package io.fluxgossip.views;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A view keeps no index of encodings for text keys, except for malformed ones. */
class TextKeysTest {

    @Test
    void rowOfTwoMalformedKeysStaysUntilBothAreRemoved() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<byte[], String> raw = cluster.node("n1").topic(TopicSpec.of("t", Codec.bytes(), Codec.utf8()));
            List<Map<String, String>> states = new ArrayList<>();
            cluster.node("n2")
                    .topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()))
                    .view()
                    .states()
                    .subscribe(states::add);
            byte[] first = {(byte) 0xFE};
            byte[] second = {(byte) 0xFF};
            String replaced = Character.toString(0xFFFD);

            for (Mono<?> write :
                    List.of(raw.put(first, "1"), raw.put(second, "2"), raw.remove(second), raw.remove(first))) {
                write.block();
                cluster.advance(ofSeconds(2));
            }

            assertThat(states).map(rows -> rows.get(replaced)).endsWith("1", "2", "1", null);
        }
    }
}
