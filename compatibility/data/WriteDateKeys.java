import com.fasterxml.jackson.annotation.JsonFormat;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;

/**
 * Writes the store file dates.mv, whose JSON key has a date with a pattern: see README.md. Argument: the directory. The
 * class path must have Jackson 2, and must not have Jackson 3.
 */
class WriteDateKeys {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    record Day(@JsonFormat(pattern = "yyyy-MM-dd", timezone = "UTC") Date date) {}

    public static void main(String... args) {
        GossipNode node = RSocketGossip.cluster("released")
                .name("dates")
                .node(spec -> spec.storage(MvStorage.in(Path.of(args[0]))))
                .startNow(LIMIT);
        node.topic(TopicSpec.of("days", Codec.json(Day.class), Codec.utf8()).durable())
                .put(new Day(Date.from(Instant.parse("2026-05-01T00:00:00Z"))), "holiday")
                .block(LIMIT);
        node.dispose();
        node.onDispose().block(LIMIT);
        System.exit(0);
    }
}
