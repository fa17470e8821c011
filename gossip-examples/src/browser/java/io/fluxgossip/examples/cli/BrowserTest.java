package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.examples.page.PageServer;
import io.fluxgossip.model.Address;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/**
 * Base class for tests that run a demo of five nodes and open its page in a real browser.
 *
 * <p>{@code -Dgossip.browser=} sets the browser executable. {@code -Dgossip.pictures=DIRECTORY} writes the screenshots
 * to that directory.
 */
@Tag("long")
abstract class BrowserTest {

    static final int STEPS = 7;
    static final Duration LIMIT = Duration.ofSeconds(30);
    static final Path PICTURES = Path.of(System.getProperty("gossip.pictures", "target"));

    private static final Path BROWSER = Path.of(System.getProperty("gossip.browser", "/usr/bin/chromium"));

    /** Time limit for the page to show the result of an action. */
    private static final Duration ANSWER = Duration.ofSeconds(20);

    // The tests of a class share the browser, whose start takes seconds. Each test has contexts of its own.
    private static Playwright playwright;
    static Browser browser;

    final Fleet fleet = new Fleet(UnaryOperator.identity());
    final List<String> browserErrors = new ArrayList<>();

    PageServer server;
    Page page;

    @BeforeAll
    static void startBrowser() {
        assumeTrue(Files.isExecutable(BROWSER), "there is no " + BROWSER + "; -Dgossip.browser names another browser");
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(BROWSER)
                        .setArgs(List.of("--disable-background-networking", "--disable-quic")));
    }

    @AfterAll
    static void stopBrowser() {
        if (playwright != null) {
            playwright.close();
        }
    }

    @BeforeEach
    void open() {
        for (int i = 0; i < 5; i++) {
            fleet.startOne(LIMIT);
        }
        fleet.awaitEachOther(LIMIT);
        server = DemoCommand.page(fleet, DemoCommand.watch(fleet), new Address("127.0.0.1", 0));
        page = visit(new Browser.NewContextOptions());
    }

    final Page visitFolded(Browser.NewContextOptions options) {
        Page visited = browser.newContext(options).newPage();
        visited.setDefaultTimeout((double) ANSWER.toMillis());
        visited.onConsoleMessage(this::recordConsoleError);
        visited.onPageError(browserErrors::add);
        visited.navigate(server.url());
        visited.waitForSelector("#picture .node");
        return visited;
    }

    /** Opens the page and unfolds its controls. */
    final Page visit(Browser.NewContextOptions options) {
        Page visited = visitFolded(options);
        visited.click("#more > summary");
        visited.click("#disturb > summary");
        return visited;
    }

    private void recordConsoleError(ConsoleMessage message) {
        if (message.type().equals("error")) {
            browserErrors.add(message.text());
        }
    }

    @AfterEach
    void close() {
        browser.contexts().forEach(BrowserContext::close);
        server.close();
        fleet.close();
        assertThat(browserErrors).isEmpty();
    }

    final void click(String form, String button) {
        page.click("#" + form + " button[value=" + button + "]");
    }

    /** Waits until the element with this id contains the text. */
    final void awaitText(String id, String part) {
        page.waitForFunction(
                "([id, part]) => document.getElementById(id).textContent.includes(part)", List.of(id, part));
    }

    final List<Topic<String, String>> flags() {
        return fleet.up().stream().map(node -> node.topic(Demo.FLAGS)).toList();
    }

    final void awaitOnAll(String key, String value) {
        for (Topic<String, String> topic : flags()) {
            topic.value(key).filter(held -> held.orElse("").equals(value)).blockFirst(LIMIT);
        }
    }

    final void write(String node, String value) {
        page.selectOption("#write select[name=node]", node);
        page.fill("#write input[name=value]", value);
        click("write", "put");
    }

    /** Clicks the next step of the guide, and waits until it is done. */
    final void advanceGuide(int step) {
        page.click("#next");
        awaitStep(step);
    }

    /** Makes the guide continue after this step, as it does after a reload. */
    final void skipGuideTo(int step) {
        page.evaluate(
                "done => sessionStorage.setItem(`guide ${location.pathname}`, JSON.stringify(Array(done).fill('')))",
                step);
        page.reload();
        page.waitForSelector("#picture .node");
        page.click("#more > summary");
        page.click("#disturb > summary");
    }

    /** Waits until this step of the guide has ended, and asserts that it has a result. */
    final void awaitStep(int step) {
        page.waitForFunction(
                "step => document.querySelectorAll('#steps .done').length === step"
                        + " || document.getElementById('guide-failure').textContent !== ''",
                step);
        assertThat(page.textContent("#guide-failure")).as("step %d", step).isEmpty();
    }

    final GossipNode node(String name) {
        return fleet.up().stream()
                .filter(node -> node.id().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Chooses a node in a form, clicks a button, and waits for the answer. */
    final void perform(String form, String node, String button) {
        page.selectOption("#" + form + " select[name=node]", node);
        page.waitForResponse("**/actions", () -> click(form, button));
    }

    final void write(String node, String topic, String key, String value) {
        page.selectOption("#topic", topic);
        page.fill("#write input[name=key]", key);
        page.fill("#write input[name=value]", value);
        perform("write", node, "put");
    }

    /** Waits until a form shows this refusal, which the browser has also logged with its status. */
    final void awaitRefusal(String form, String message) {
        page.locator("#" + form + " .answer.failed", new Page.LocatorOptions().setHasText(message))
                .waitFor();
        assertThat(browserErrors).singleElement().asString().contains("400");
        browserErrors.clear();
    }

    final void awaitInNodes(String value, int count) {
        page.waitForFunction(
                "([value, count]) => [...document.querySelectorAll('#picture .node strong')]"
                        + ".filter(text => text.textContent === value).length === count",
                List.of(value, count));
    }

    /** Asserts that the element lies within the window, and that nothing covers its middle. */
    final void assertInWindow(String selector) {
        Object problem = page.locator(selector).evaluate("""
                part => {
                  const { left, top, right, bottom } = part.getBoundingClientRect();
                  if (left < -1 || top < -1 || right > innerWidth + 1 || bottom > innerHeight + 1 || top === bottom) {
                    return `is from ${left}, ${top} to ${right}, ${bottom}`;
                  }
                  const above = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
                  return part.contains(above) ? '' : `is covered by ${above.outerHTML.slice(0, 80)}`;
                }""");
        assertThat(problem).as(selector).isEqualTo("");
    }

    final void takePicture(String name) {
        page.screenshot(new Page.ScreenshotOptions().setPath(PICTURES.resolve("page-" + name + ".png")));
    }

    static String script(String name) throws IOException {
        try (InputStream file = BrowserTest.class.getResourceAsStream("/" + name)) {
            return new String(Objects.requireNonNull(file, name).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
