package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the page of {@code gossip node --http}, in a process of its own. */
@Tag("slow")
class NodePageTest {

    private final HttpClient client = HttpClient.newHttpClient();

    private HttpResponse<String> get(URI url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(url).timeout(Transcript.LIMIT).build(), BodyHandlers.ofString());
    }

    @Test
    void valuesNeedThePrintedTokenAndThereIsNoSimulator(@TempDir Path folder) throws Exception {
        try (NodeProcess node = NodeProcess.node(folder.resolve("stderr"), "a", "--http", "127.0.0.1:0")) {
            URI page =
                    URI.create(node.await(line -> line.has("page")).path("page").stringValue() + "/");
            node.send("put prices tea confidential");
            node.await(Transcript.reply("put"));

            assertThat(get(page.resolve("nodes/a?topic=prices")).body()).contains("confidential");
            assertThat(get(page.resolve("simulation?nodes=3&runs=1")).statusCode())
                    .isEqualTo(404);

            HttpResponse<String> withoutToken = get(page.resolve("/nodes/a?topic=prices"));
            assertThat(withoutToken.statusCode()).isEqualTo(403);
            assertThat(withoutToken.body()).doesNotContain("confidential");
        }
    }
}
