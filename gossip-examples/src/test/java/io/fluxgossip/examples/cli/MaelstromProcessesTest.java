package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs node processes in real time, and routes their lines as Maelstrom does. */
@Tag("long")
class MaelstromProcessesTest {

    private static final JsonMapper MAPPER = new JsonMapper();

    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final Map<String, NodeProcess> nodes = new ConcurrentHashMap<>();
    private final Path directory;
    private int lastRequest;

    MaelstromProcessesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void end() {
        nodes.values().forEach(NodeProcess::close);
    }

    @Test
    void threeProcessesShareWhatIsBroadcastToAnyOfThem() throws IOException, InterruptedException {
        for (String name : NAMES) {
            Path stderr = directory.resolve(name + ".err");
            nodes.put(name, NodeProcess.start(stderr, List.of("maelstrom", "--interval", "200ms"), this::carry));
        }
        for (String name : NAMES) {
            ObjectNode init = body("init").put("node_id", name);
            NAMES.forEach(init.putArray("node_ids")::add);
            assertThat(request(name, init).path("type").asString()).isEqualTo("init_ok");
        }
        node("n2").send("this is no JSON");
        for (int element = 0; element < 30; element++) {
            String name = NAMES.get(element % NAMES.size());
            assertThat(request(name, body("broadcast").put("message", element)))
                    .hasToString("{\"in_reply_to\":" + lastRequest + ",\"type\":\"broadcast_ok\"}");
        }
        for (String name : NAMES) {
            awaitElements(name, 30);
        }
        assertThat(request("n3", body("echo")).path("code").asInt()).isEqualTo(10);
        for (String name : NAMES) {
            node(name).closeInput();
            assertThat(node(name).awaitExit()).isZero();
        }
        assertThat(directory.resolve("n1.err")).isEmptyFile();
        assertThat(directory.resolve("n2.err")).content().hasLineCount(1).contains("not a JSON line: this is no JSON");
    }

    /** Routes a line to its destination node. Lines for clients stay in the sender's transcript. */
    private void carry(String line) {
        NodeProcess dest = nodes.get(MAPPER.readTree(line).path("dest").asString());
        if (dest != null) {
            try {
                dest.send(line);
            } catch (IOException ended) {
                throw new UncheckedIOException(ended);
            }
        }
    }

    private NodeProcess node(String name) {
        NodeProcess node = nodes.get(name);
        assertThat(node).isNotNull();
        return node;
    }

    private static ObjectNode body(String type) {
        return MAPPER.createObjectNode().put("type", type);
    }

    private JsonNode request(String name, ObjectNode body) throws IOException, InterruptedException {
        int number = ++lastRequest;
        ObjectNode message = MAPPER.createObjectNode().put("src", "c1").put("dest", name);
        node(name).send(message.set("body", body.put("msg_id", number)).toString());
        return node(name)
                .await(line -> line.path("dest").asString().equals("c1")
                        && line.path("body").path("in_reply_to").asInt() == number)
                .path("body");
    }

    private void awaitElements(String name, int count) {
        Await.until(
                () -> name + " holds " + count + " elements; it holds " + elements(name),
                Transcript.LIMIT,
                () -> elements(name).size() == count);
    }

    private List<Integer> elements(String name) throws IOException, InterruptedException {
        JsonNode messages = request(name, body("read")).path("messages");
        List<Integer> elements = messages.valueStream().map(JsonNode::asInt).toList();
        assertThat(elements).doesNotHaveDuplicates();
        return elements;
    }
}
