package io.fluxgossip.compatibility;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;

/**
 * Prints the value of the key in {@code dates.mv}, and the number of keys after that key was written again. It runs in
 * a JVM of its own, since the library uses Jackson 2 only where Jackson 3 is absent. Argument: the directory.
 */
final class DateKeys {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** The key type of {@code data/WriteDateKeys.java}. */
    record Day(
            @JsonFormat(pattern = "yyyy-MM-dd", timezone = "UTC")
            Date date) {}

    private DateKeys() {}

    public static void main(String... args) {
        Day day = new Day(Date.from(Instant.parse("2026-05-01T00:00:00Z")));
        try (GossipNode node = RSocketGossip.cluster("released")
                .name("dates")
                .node(spec -> spec.storage(MvStorage.in(Path.of(args[0]))))
                .startNow(LIMIT)) {
            Topic<Day, String> days = node.topic(
                    TopicSpec.of("days", Codec.json(Day.class), Codec.utf8()).durable());
            System.out.println("value: " + days.get(day));
            days.put(day, "written again").block(LIMIT);
            System.out.println("keys: " + days.size());
        }
    }
}
