package io.fluxgossip.rsocket.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the example of the README. {@link DocsTest} checks that the README shows this code. */
class ReadmeTest {

    private final PrintStream console = System.out;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeEach
    void capture() {
        System.setOut(new PrintStream(printed, true, UTF_8));
    }

    @AfterEach
    void restore() {
        System.setOut(console);
    }

    private void awaitLine(String line) {
        Await.until(line, () -> printed.toString(UTF_8).lines().anyMatch(line::equals));
    }

    @Test
    void theExampleShowsTheThreeUsesOnAnotherInstanceAndKeepsTheValuesOfTheCluster() {
        // README begins
        RSocketGossip shop = RSocketGossip.cluster("shop"); // Two instances, here in one process.
        GossipNode a = shop.name("a").startNow(ofSeconds(10));
        GossipNode b = shop.name("b").seeds(Seeds.fixed(a.address())).startNow(ofSeconds(10));
        TopicSpec<String, String> spec = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
        a.topic(spec).put("search", "on").subscribe(); // One instance writes,
        Topic<String, String> flags = b.topic(spec); // and the other one reads.

        // Compose streams: filter, group, join and rank.
        flags.view().filter((flag, value) -> value.equals("on")).states().subscribe(System.out::println);
        // Switch the mode per topic: push each update, or compare at an interval.
        flags.switchTo(Mode.async(ofSeconds(1)), Scope.CLUSTER).subscribe();
        // Subscribe to the state that all members hold.
        flags.converged(Ack.holders()).subscribe(state -> System.out.println("everywhere: " + state.entries()));
        // README ends

        try (a;
                b) {
            awaitLine("{search=on}");
            awaitLine("everywhere: {search=on}");
            Await.until("both are in async mode", () -> !a.topic(spec).mode().pushes());

            a.topic(spec).put("dark-mode", "off").block(ofSeconds(60));
            Await.until(
                    "a flag that is off is everywhere",
                    () -> printed.toString(UTF_8).contains("dark-mode=off"));
            assertThat(printed.toString(UTF_8).lines())
                    .filteredOn(line -> line.contains("dark-mode"))
                    .allMatch(line -> line.startsWith("everywhere: ") && line.contains("search=on"));
        }
    }
}
