package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.Guide;
import io.fluxgossip.fixtures.Manual;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the presence and chat recipes in a browser, behind the nginx of the examples. {@code -Dgossip.browser=} and
 * {@code -Dgossip.nginx=} name the programs.
 */
@Tag("long")
class GuideBehindNginxTest {

    private static final Path BROWSER = Path.of(System.getProperty("gossip.browser", "/usr/bin/chromium"));
    private static final Path NGINX = Path.of(System.getProperty("gossip.nginx", "/usr/sbin/nginx"));
    private static final Duration RECOVERY = Duration.ofSeconds(10);

    /** More streams than a browser opens to one host over HTTP/1.1. */
    private static final int VISITORS = 7;

    private static final int CHATTERS = 4;

    private static final String CROSS_ORIGIN =
            "@org.springframework.web.bind.annotation.CrossOrigin(\"https://partner.example\")";

    private static final String PUT_ARTICLE = """
        const put = id => fetch('/articles/' + id, {
            method: 'PUT', headers: {'Content-Type': 'application/json'}, body: '{"title": "Tea"}'
        }).then(answer => answer.status);
        """;

    private final Map<String, Page> visitors = new TreeMap<>();
    private final List<Page> chatters = new ArrayList<>();

    @Test
    void tabsRecoverFromARollingUpdateAndFromAKill(@TempDir Path folder) throws Exception {
        assumeTrue(Files.isExecutable(BROWSER), "there is no " + BROWSER);
        assumeTrue(Files.isExecutable(NGINX), "there is no " + NGINX);
        try (GuideDeployment shop = new GuideDeployment(folder);
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            shop.start(0);
            shop.start(1);
            shop.startNginx(NGINX);
            openTabs(launch(playwright), shop);
            expectEachTabToFollow("started", shop, Duration.ofSeconds(60));

            Objects.requireNonNull(visitors.remove("user-" + VISITORS)).close();
            for (int instance = 0; instance < 2; instance++) {
                shop.terminate(instance);
                shop.start(instance);
            }
            expectEachTabToFollow("updated", shop, RECOVERY);

            // The instance that has started first holds all streams now.
            shop.kill(0);
            shop.start(0);
            expectEachTabToFollow("killed", shop, RECOVERY);
        }
    }

    @Test
    void requestsSucceedFromTheOwnOriginAndPassAnInstanceThatIsHeldBackOrSilent(@TempDir Path folder) throws Exception {
        assumeTrue(Files.isExecutable(BROWSER), "there is no " + BROWSER);
        assumeTrue(Files.isExecutable(NGINX), "there is no " + NGINX);
        try (GuideDeployment shop = new GuideDeployment(folder);
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            shop.compile(Manual.blocks(Guide.CURRENT.example("shop"), "java").stream()
                    .map(source -> source.replace("@RestController", "@RestController " + CROSS_ORIGIN))
                    .toList());
            shop.start(0);
            shop.startNginx(NGINX);
            Page tab = open(launch(playwright), shop, PUT_ARTICLE);
            for (int id = 0; id < 10; id++) {
                assertThat(tab.evaluate("id => put(id)", id)).isEqualTo(200);
            }

            shop.compile(List.of("// Article.java\npackage shop; record Article(int title) {}"));
            shop.start(1, "/actuator/health/liveness");
            expectAllArticles(tab);

            shop.kill(1);
            // Linux does not answer further attempts to connect once the backlog of a port is full.
            InetAddress host = InetAddress.getLoopbackAddress();
            try (ServerSocket silent = new ServerSocket(shop.webPort(1), 1, host);
                    Socket first = new Socket(host, silent.getLocalPort());
                    Socket second = new Socket(host, silent.getLocalPort())) {
                assertThat(List.of(first, second)).allMatch(Socket::isConnected);
                expectAllArticles(tab);
                assertThat(shop.logs()).contains("timed out) while connecting");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "framework"})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the client has the address 127.0.0.2")
    void noHeaderOfAClientChoosesTheUrlOrAddressThatTheShopSees(String strategy, @TempDir Path folder)
            throws Exception {
        assumeTrue(Files.isExecutable(NGINX), "there is no " + NGINX);
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            shop.compile(List.of("""
                // Seen.java
                package shop;
                import org.springframework.web.bind.annotation.*;
                @RestController class Seen {
                    @GetMapping("/seen") String seen(org.springframework.http.server.reactive.ServerHttpRequest r) {
                        return r.getURI() + " " + r.getRemoteAddress().getHostString();
                    }
                }"""));
            shop.launch(0, Map.of(), "--server.forward-headers-strategy=" + strategy);
            shop.awaitStatus("http://127.0.0.1:8080/seen", 200);
            shop.startNginx(NGINX);
            String curl = "curl -sk --interface 127.0.0.2 https://127.0.0.1:8443/seen -H ";
            assertThat(List.of(
                            "Forwarded: for=192.0.2.1;host=other.example;proto=http",
                            "X-Forwarded-For: 192.0.2.1",
                            "X-Forwarded-Host: other.example",
                            "X-Forwarded-Port: 1",
                            "X-Forwarded-Prefix: /other",
                            "X-Forwarded-Proto: http",
                            "X-Forwarded-Ssl: off",
                            "Host: 127.0.0.1:1"))
                    .allSatisfy(header -> assertThat(shop.shell(curl + "'" + header + "'"))
                            .isEqualTo("https://" + shop.address() + "/seen 127.0.0.2"));
            assertThat(shop.shell(curl + "'Host: other.example'")).contains("421 Misdirected");
        }
    }

    /** Sends enough requests for nginx to try each instance. */
    private static void expectAllArticles(Page tab) {
        String count = "fetch('/articles', {signal: AbortSignal.timeout(20000)})"
                + ".then(answer => answer.json()).then(all => Object.keys(all).length)";
        for (int request = 0; request < 4; request++) {
            assertThat(tab.evaluate(count)).isEqualTo(10);
        }
    }

    private static BrowserContext launch(Playwright playwright) {
        return playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(BROWSER)
                        .setArgs(List.of("--disable-background-networking", "--disable-quic")))
                .newContext(new Browser.NewContextOptions().setIgnoreHTTPSErrors(true));
    }

    private void openTabs(BrowserContext browser, GuideDeployment shop) throws IOException {
        String presence = Manual.example("recipes/presence.js");
        String chat = Manual.example("recipes/chat.js").replaceAll("ws://localhost:808[01]", "wss://" + shop.address());
        for (int number = 1; number <= VISITORS; number++) {
            visitors.put("user-" + number, open(browser, shop, presence.replace("user-3", "user-" + number)));
        }
        for (int number = 1; number <= CHATTERS; number++) {
            chatters.add(open(browser, shop, "const logged = []; console.log = line => logged.push(line);" + chat));
        }
    }

    private static Page open(BrowserContext browser, GuideDeployment shop, String script) {
        Page tab = browser.newPage();
        tab.navigate("https://" + shop.address() + "/articles");
        tab.addScriptTag(new Page.AddScriptTagOptions().setContent(script));
        return tab;
    }

    /** Sets a status and sends a message, so that a tab whose list is frozen cannot pass. */
    private void expectEachTabToFollow(String word, GuideDeployment shop, Duration limit) {
        long endNanos = System.nanoTime() + limit.toNanos();
        Page sender = chatters.get(0);
        assertThat(sender.evaluate(
                        "word => fetch('/status/user-1/' + word, {method: 'PUT'}).then(answer => answer.status)", word))
                .isEqualTo(200);
        sender.evaluate(
                "([url, word]) => { const socket = new WebSocket(url); socket.onopen = () => socket.send(word); }",
                List.of("wss://" + shop.address() + "/chat/lobby/sender", word));

        Map<String, String> expected = new TreeMap<>();
        visitors.keySet().forEach(user -> expected.put(user, user.equals("user-1") ? word : "online"));
        Await.until(
                () -> "all tabs show %s and the message; they show %s, and %d chats have it%n%s"
                        .formatted(expected, lists(), countChatsWith(word), shop.logs()),
                Duration.ofNanos(endNanos - System.nanoTime()),
                () -> lists().stream().allMatch(expected::equals) && countChatsWith(word) == CHATTERS);
    }

    private List<Object> lists() {
        return visitors.values().stream()
                .map(tab -> tab.evaluate("Object.fromEntries(online)"))
                .toList();
    }

    private long countChatsWith(String word) {
        return chatters.stream()
                .filter(tab ->
                        Boolean.TRUE.equals(tab.evaluate("word => logged.some(line => line.includes(word))", word)))
                .count();
    }
}
