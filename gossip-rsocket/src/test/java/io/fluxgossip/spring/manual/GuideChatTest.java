package io.fluxgossip.spring.manual;

import static io.fluxgossip.spring.Applications.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.Manual;
import io.fluxgossip.rsocket.BusyLoop;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.spring.Applications;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compiles the chat of the guide from its page, and uses it with WebSocket clients on two instances. */
@Tag("slow")
class GuideChatTest {

    private final Path folder;
    private final URLClassLoader page;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<ConfigurableApplicationContext> running = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();

    GuideChatTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        page = new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
        compile(UnaryOperator.identity());
    }

    /** Compiles the page with half of its grace period. A test may repeat that before it starts an instance. */
    private void compile(UnaryOperator<String> change) throws IOException {
        String code = change.apply(Manual.example("recipes/Chat.java"))
                .replace("GRACE = Duration.ofSeconds(10)", "GRACE = Duration.ofSeconds(5)");
        Path source = Files.writeString(folder.resolve("Chat.java"), code);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {"-parameters", "-proc:none", "-d", folder.toString(), source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments))
                .as(errors.toString(StandardCharsets.UTF_8))
                .isZero();
    }

    /** A connection to a room. */
    private final class Client implements WebSocket.Listener {
        private final Queue<String> texts = new ConcurrentLinkedQueue<>();
        private final Queue<List<String>> allOnline = new ConcurrentLinkedQueue<>();
        private final StringBuilder frame = new StringBuilder();
        private final CompletableFuture<Integer> closed = new CompletableFuture<>();
        private final WebSocket socket;
        private volatile List<String> online = List.of();
        private volatile boolean isStalled;

        Client(ApplicationContext instance, String roomAndUser) {
            URI address = URI.create("ws://127.0.0.1:"
                    + instance.getEnvironment().getProperty("local.server.port") + "/chat/" + roomAndUser);
            socket = http.newWebSocketBuilder()
                    .connectTimeout(LIMIT)
                    .buildAsync(address, this)
                    .join();
            clients.add(this);
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            frame.append(part);
            if (isLast) {
                JsonNode json = JsonMapper.shared().readTree(frame.toString());
                frame.setLength(0);
                if (json.has("online")) {
                    online = json.get("online")
                            .valueStream()
                            .map(JsonNode::asString)
                            .toList();
                    allOnline.add(online);
                } else {
                    texts.add(json.get("text").asString().strip());
                }
            }
            if (!isStalled) {
                from.request(1);
            }
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
            closed.complete(status);
            return null;
        }

        void send(String text) {
            assertThat(socket.sendText(text, true)).succeedsWithin(LIMIT);
        }

        void expectOnline(String... users) {
            Await.until(() -> List.of(users) + " instead of " + online, LIMIT, () -> online.equals(List.of(users)));
        }

        void expect(List<String> all) {
            Await.until(all.size() + " messages", () -> texts.size() >= all.size());
            assertThat(List.copyOf(texts)).isEqualTo(all);
        }
    }

    @AfterEach
    void stop() throws IOException {
        clients.forEach(client -> client.socket.abort());
        running.forEach(ConfigurableApplicationContext::close);
        page.close();
    }

    private ConfigurableApplicationContext start(GossipNode... seeds) throws ClassNotFoundException {
        ConfigurableApplicationContext instance = new SpringApplicationBuilder(
                        new DefaultResourceLoader(page),
                        Applications.Everything.class,
                        Applications.OwnEventLoops.class,
                        page.loadClass("shop.ChatSetup"),
                        page.loadClass("shop.Chat"))
                .web(WebApplicationType.REACTIVE)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=shop",
                        "spring.main.banner-mode=off",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "fluxgossip.strict=true",
                        "fluxgossip.discovery=false",
                        "fluxgossip.seeds="
                                + Stream.of(seeds)
                                        .map(seed -> seed.address().toString())
                                        .collect(Collectors.joining(",")))
                .run();
        running.add(instance);
        return instance;
    }

    private static GossipNode nodeOf(ApplicationContext instance) {
        return instance.getBean(GossipNode.class);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    @Test
    void historySurvivesARollingUpdateAndAConnectedClientGetsEachMessageOnce() throws Exception {
        ConfigurableApplicationContext first = start();
        ConfigurableApplicationContext second = start(nodeOf(first));
        Client quiet = new Client(first, "quiet/q");
        Client leaving = new Client(first, "lobby/a");
        Client writer = new Client(second, "lobby/b");
        quiet.send("only here");
        writer.expectOnline("a", "b");
        leaving.expectOnline("a", "b");
        numbers(0, 60).forEach(writer::send);
        leaving.expect(numbers(0, 60));

        ConfigurableApplicationContext third = start(nodeOf(second));
        Client staying = new Client(third, "lobby/c");
        staying.expect(numbers(10, 60));
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(first::close);
        numbers(60, 500).forEach(writer::send);
        assertThat(CompletableFuture.allOf(stopped, leaving.closed)).succeedsWithin(LIMIT);
        writer.expect(numbers(0, 500));
        ConfigurableApplicationContext fourth = start(nodeOf(third));
        second.close();

        Client late = new Client(fourth, "lobby/d");
        late.expect(numbers(450, 500));
        late.send("500");
        staying.expect(numbers(10, 501));
        staying.expectOnline("c", "d");
        new Client(fourth, "quiet/q").expect(List.of("only here"));
    }

    @Test
    @Tag("long")
    void clientsThatStallVanishOrSendTooMuchAreDisconnectedAndDelayNoOther() throws Exception {
        ConfigurableApplicationContext instance = start();
        Client reader = new Client(instance, "lobby/reader");
        Client stalled = new Client(instance, "lobby/stalled");
        IntStream.range(0, 100).forEach(i -> new Client(instance, "lobby/gone").socket.abort());
        Client wordy = new Client(instance, "lobby/wordy");
        wordy.send("x".repeat(2_001));
        assertThat(wordy.closed).succeedsWithin(LIMIT).isEqualTo(1009);
        reader.expectOnline("reader", "stalled");
        stalled.isStalled = true;

        // Together the messages exceed the buffers of the stalled socket.
        for (int sent = 0; sent < 3_000; sent += 200) {
            numbers(sent, sent + 200).forEach(number -> reader.send(number + "\u2003".repeat(1_990)));
            reader.expect(numbers(0, sent + 200));
        }

        assertThat(reader.online)
                .as("the reader has not waited for the disconnection")
                .contains("stalled");
        reader.expectOnline("reader");
    }

    @Test
    void silentClientGoesOfflineWhileOneThatAnswersPingsStaysAndOnlyTextIsAMessage() throws Exception {
        compile(code -> code.replace("PING = Duration.ofSeconds(15)", "PING = Duration.ofSeconds(1)"));
        ConfigurableApplicationContext instance = start();
        Client quiet = new Client(instance, "lobby/quiet");
        Client silent = new Client(instance, "lobby/silent");
        silent.expectOnline("quiet", "silent");

        silent.isStalled = true;
        assertThat(quiet.socket.sendBinary(ByteBuffer.allocate(1), true)).succeedsWithin(LIMIT);
        quiet.send("last");

        quiet.expectOnline("quiet");
        quiet.expect(List.of("last"));
        assertThat(quiet.closed).isNotDone();
    }

    @Test
    void messagesJustBeforeAnOrderlyCloseAreStoredInTheirOrder() throws Exception {
        ConfigurableApplicationContext instance = start();
        for (int room = 0; room < 10; room++) {
            CompletableFuture<?> busy = CompletableFuture.runAsync(() -> BusyLoop.occupy(nodeOf(instance), 100));
            Client hasty = new Client(instance, "room" + room + "/hasty");
            numbers(0, 50).forEach(hasty::send);
            assertThat(CompletableFuture.allOf(hasty.socket.sendClose(WebSocket.NORMAL_CLOSURE, ""), busy))
                    .succeedsWithin(LIMIT);

            new Client(instance, "room" + room + "/reader").expect(numbers(0, 50));
        }
    }

    @Test
    void clientThatReconnectsInADeploymentStaysOnline() throws Exception {
        ConfigurableApplicationContext old = start();
        ConfigurableApplicationContext next = start(nodeOf(old));
        Client moving = new Client(old, "lobby/moving");
        Client watching = new Client(next, "lobby/watching");
        watching.expectOnline("moving", "watching");
        watching.allOnline.clear();

        old.close();
        assertThat(moving.closed).succeedsWithin(LIMIT);
        new Client(next, "lobby/moving").send("back");

        watching.expect(List.of("back"));
        assertThat(watching.allOnline).allMatch(users -> users.contains("moving"));
    }

    @Test
    void trimmingKeepsTheHistoryAndYoungMessages() throws Exception {
        try (GossipNode other = RSocketGossip.cluster("shop").startNow(LIMIT)) {
            Topic<String, String> rows = other.topic(TopicSpec.of("messages", Codec.utf8(), Codec.utf8()));
            Map.of("old", 0L, "young", System.currentTimeMillis() * 1_000).forEach((room, micros) -> {
                for (int i = 0; i < 70; i++) {
                    Map<String, ?> message =
                            Map.of("id", room + i, "room", room, "user", "u", "text", "t", "micros", micros + i);
                    rows.put(room + i, JsonMapper.shared().writeValueAsString(message))
                            .block(LIMIT);
                }
            });

            ConfigurableApplicationContext instance = start(other);
            Await.until("the trimming", () -> !rows.containsKey("old0"));
            instance.close();

            assertThat(rows.keys()).hasSize(120).contains("old20", "young0");
        }
    }
}
