package io.fluxgossip.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The table in docs/troubleshooting.md is generated from the meters of a node; {@code -Dgossip.write=true} writes it.
 */
class MetersPageTest {

    private static final Path PAGE = Path.of("../docs/troubleshooting.md");
    private static final String HEAD = "| Meter | Type | Unit | Meaning |\n|---|---|---|---|\n";

    private static String row(Meter.Id meter) {
        String unit = Objects.requireNonNullElse(
                meter.getBaseUnit(), meter.getType() == Meter.Type.TIMER ? "seconds" : "none");
        assertThat(meter.getDescription()).isNotBlank();
        return "| `" + meter.getName() + "` | " + meter.getType().name().toLowerCase(Locale.ROOT) + " | " + unit + " | "
                + meter.getDescription() + " |\n";
    }

    private static String rows() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (SimulatedCluster cluster =
                SimulatedCluster.of(1, 1, node -> node.meters(meters).storage(new MemoryStorage(1)))) {
            cluster.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable(Fsync.eachWrite()));
            cluster.topics(TopicSpec.of("steps", Codec.utf8(), Codec.utf8()).ordered());
            cluster.node("n1").singleton("job").run(stop -> stop).subscribe();
            cluster.advance(Duration.ofSeconds(1));
            return meters.getMeters().stream()
                    .map(Meter::getId)
                    .filter(meter -> !meter.getName().endsWith(".histogram"))
                    .map(MetersPageTest::row)
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining());
        }
    }

    @Test
    void thePageDescribesEachMeterAsItsRegistrationDoes() throws IOException {
        String rows = rows();
        assertThat(rows).hasLineCount(GossipMeter.values().length + 6);
        String page = Files.readString(PAGE);
        String generated = page.substring(0, page.indexOf(HEAD) + HEAD.length()) + rows;
        if (Boolean.getBoolean("gossip.write")) {
            Files.writeString(PAGE, generated);
        } else {
            assertThat(page).isEqualTo(generated);
        }
    }
}
