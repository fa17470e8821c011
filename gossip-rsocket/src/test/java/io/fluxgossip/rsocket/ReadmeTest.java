package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program in the README shows a change, and ends when it is told to. */
@Tag("long")
class ReadmeTest {

    private static void runUntilItPrints(String change) throws IOException {
        InputStream in = System.in;
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setIn(new ByteArrayInputStream(new byte[] {'\n'}));
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            ReadmeExample.main();
            Cluster.await(
                    "the change", () -> printed.toString(StandardCharsets.UTF_8).contains(change));
        } finally {
            System.setIn(in);
            System.setOut(out);
        }
    }

    @Test
    void itPrintsTheChangeAndEnds() throws IOException {
        runUntilItPrints("key=dark-mode, value=on");
    }

    @Test
    void itKeepsTheValueThatTheClusterHas() throws IOException {
        try (GossipNode other =
                RSocketGossip.node("shop").bind("127.0.0.1", 7401).startNow(Cluster.LIMIT)) {
            Topic<String, String> flags = other.topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
            flags.put("dark-mode", "off").block(Cluster.LIMIT);
            runUntilItPrints("key=dark-mode, value=off");
            assertThat(flags.get("dark-mode")).isEqualTo("off");
        }
    }
}
