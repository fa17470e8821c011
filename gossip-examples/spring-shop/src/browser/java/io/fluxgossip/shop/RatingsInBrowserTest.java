package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpClient;
import reactor.netty.tcp.TcpServer;

/** The live table in a real browser, behind a load balancer. {@code -Dgossip.browser=} names the browser. */
@Tag("long")
class RatingsInBrowserTest {

    private static final Path BROWSER = Path.of(System.getProperty("gossip.browser", "/usr/bin/chromium"));

    /** The port of the instance to which new connections lead; 0 while they are refused. */
    private final AtomicInteger backend = new AtomicInteger();

    private final Queue<Disposable> connections = new ConcurrentLinkedQueue<>();

    private DisposableServer loadBalancer() {
        return TcpServer.create()
                .host("127.0.0.1")
                .doOnConnection(connections::add)
                .handle((in, out) -> backend.get() == 0
                        ? Mono.empty()
                        : TcpClient.newConnection()
                                .host("127.0.0.1")
                                .port(backend.get())
                                .connect()
                                .doOnNext(connections::add)
                                .flatMap(shop -> Mono.firstWithSignal(
                                        shop.outbound()
                                                .send(in.receive().retain())
                                                .then(),
                                        out.send(shop.inbound().receive().retain())
                                                .then())))
                .bindNow();
    }

    private static void awaitRows(Page page, int count) {
        page.waitForFunction("count => document.getElementById('ratings').rows.length === count", count);
    }

    @Test
    void rowsThatWereDeletedMeanwhileAreGoneAfterAReconnectToAnotherInstance() {
        assumeTrue(Files.isExecutable(BROWSER), "there is no " + BROWSER);
        try (RunningShop first = RunningShop.start("");
                RunningShop second = RunningShop.start(first.node().address().toString());
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            backend.set(first.port());
            DisposableServer balancer = loadBalancer();
            Page page = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions()
                            .setExecutablePath(BROWSER)
                            .setArgs(List.of("--disable-background-networking", "--disable-quic")))
                    .newPage();
            page.navigate("http://127.0.0.1:" + balancer.port());
            page.click("#fill");
            awaitRows(page, 5_000);

            backend.set(0);
            connections.forEach(Disposable::dispose);
            page.waitForFunction("document.getElementById('instance').textContent.includes('at the moment')");
            Flux.range(0, 100)
                    .concatMap(i -> first.ratings().remove("article-" + i))
                    .then(second.ratings().converged().next())
                    .block(RunningShop.LIMIT);
            assertThat(page.locator("#ratings tr").count()).isEqualTo(5_000);
            backend.set(second.port());
            awaitRows(page, 4_900);

            page.fill("#rate input[name=article]", "<b>text</b>");
            page.click("#rate button[value=rate]");
            awaitRows(page, 4_901);
            assertThat(page.evaluate("Object.fromEntries([...document.getElementById('ratings').rows]"
                            + ".map(row => [row.cells[0].textContent, Number(row.cells[1].textContent)]))"))
                    .isEqualTo(second.ratings().snapshot());
            balancer.disposeNow();
        }
    }
}
