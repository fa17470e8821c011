package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.simulator.Experiment;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the page's view of the simulator. */
class SimulatorViewTest extends BrowserTest {

    /** One second, and as much again for a machine that stalls. */
    private static final Duration CANCELLED_WITHIN = Duration.ofSeconds(2);

    /** Returns the texts of the chart that lie outside it or on another text. */
    private static final String MISPLACED_TEXTS = """
            () => {
              const chart = document.querySelector('#curve svg').getBoundingClientRect();
              const texts = [...document.querySelectorAll('#curve text')];
              return texts.filter(text => {
                const a = text.getBoundingClientRect();
                return a.left < chart.left || a.right > chart.right || a.bottom > chart.bottom
                  || texts.filter(other => other !== text).map(other => other.getBoundingClientRect())
                    .some(b => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom);
              }).map(text => text.textContent).join();
            }""";

    @Test
    void simulatorOpensWithResultsOfBothModes() {
        page.click("nav a[href='#simulator']");
        page.waitForSelector("#figures th:text('mode sync')");
        page.waitForSelector("#figures th:text('mode async')");
        assertThat(page.querySelectorAll("#curve polygon")).hasSize(2);
        assertThat(page.textContent("#curve")).contains("Solid: median", "Band: 90 %");
        assertOnlyMeasurementsAreDrawn(2);
    }

    @Test
    void timeAxisEndsWithTheMeasurement() {
        page.navigate(server.url() + "/#simulator?mode=sync&runs=5");
        page.waitForSelector("#figures th:text('mode sync')");

        assertThat(page.getAttribute("#curve polyline", "points")).endsWith(" 614.0,12.0");
    }

    private void assertOnlyMeasurementsAreDrawn(int results) {
        assertThat(page.locator("#curve polyline").count()).isEqualTo(results);
        assertThat(page.innerText("#simulator")).doesNotContain("formula");
    }

    @Test
    void informalInputsAreNormalizedAndFourResultsShareChart() {
        page.click("nav a[href='#simulator']");
        page.selectOption("#experiment select[name=mode]", "async");
        page.fill("#experiment input[name=interval]", "1,5 s");
        page.fill("#experiment input[name=latency]", "20");
        page.fill("#experiment input[name=loss]", "10 %");
        for (int nodes = 10; nodes <= 40; nodes += 10) {
            page.fill("#experiment input[name=nodes]", String.valueOf(nodes));
            page.click("#run");
            page.waitForSelector("#figures th:text('nodes " + nodes + "')");
            if (nodes < 40) {
                page.click("#keep");
            }
        }
        assertThat(page.querySelectorAll("#curve polygon")).hasSize(4);
        assertThat(page.url()).contains("interval=1500ms", "latency=20ms", "loss=0.1");
    }

    /** The fanout is that of a rumor, and has no effect in async mode. */
    @Test
    void exchangesHaveAsManyPartnersAsTheFormSays() {
        page.navigate(server.url() + "/#simulator?nodes=64&runs=20&mode=async&fanout=3&interval=1s&loss=0&latency=0ms");
        page.reload();
        page.waitForSelector("#figures th:text('nodes 64')");
        page.click("#keep");
        page.click("#models summary");
        page.fill("#experiment input[name=partners]", "3");
        page.click("#run");
        page.waitForSelector("#figures th:text('partners 3')");
        assertThat(page.textContent("#figures thead")).contains("partners 1");
        assertThat(page.url()).contains("partners=3");
        assertOnlyMeasurementsAreDrawn(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 10_000})
    void cancelStopsTheRunAndLaterWritesKeepTheirOrder(int nodes) {
        page.click("nav a[href='#simulator']");
        page.waitForSelector("#figures th:text('mode async')");
        page.fill("#experiment input[name=nodes]", String.valueOf(nodes));
        page.click("#run");
        Await.until("the simulation runs", LIMIT, SimulatorViewTest::isSimulating);

        page.click("#cancel");

        Await.until("the simulation has ended", CANCELLED_WITHIN, () -> !isSimulating());
        page.click("nav a[href='#cluster']");
        for (String value : List.of("first", "second")) {
            write("node-1", value);
            page.waitForSelector("#write .answer:text('colour = " + value + "')");
        }
        awaitOnAll("colour", "second");
        awaitInNodes("second", 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"90 %", "95 %", "99 %"})
    void runsThatMissANodeSayNotReached(String loss) {
        page.click("nav a[href='#simulator']");
        page.fill("#experiment input[name=nodes]", "10");
        page.fill("#experiment input[name=runs]", "1");
        page.fill("#experiment input[name=loss]", loss);
        page.click("#run");
        page.waitForSelector("#figures th:text('nodes 10')");

        assertThat(page.innerText("#figures"))
                .contains("measured, mean\tnot reached", "runs in which all got it\t0 %")
                .doesNotContain(" ms");
        assertThat(String.join(" ", page.locator("#curve text").allTextContents()))
                .contains("in 100 % of the runs, the update did not reach all nodes");
        assertThat(page.getAttribute("#curve polyline", "points"))
                .startsWith("48.0,")
                .contains(" 614.0,");
        takePicture("simulator-loss-" + loss.substring(0, 2));
    }

    @ParameterizedTest
    @CsvSource({"1280, 800", "390, 720"})
    void legendOfFourResultsWithLongLabelsCoversNothing(int width, int height) {
        page.setViewportSize(width, height);
        String beside = Stream.of(
                        "nodes=5&runs=2&dissemination=rumor&fanout=2&interval=200ms&latency=10ms..100ms&seed=123456",
                        "nodes=6&runs=3&mode=async&partners=2&loss=0.1&loss-of=exchanges&failed-exchanges=0.1",
                        "nodes=3&runs=1&mode=async&loss=0.99")
                .map(inputs -> "&beside=" + URLEncoder.encode(inputs, StandardCharsets.UTF_8))
                .collect(Collectors.joining());
        page.navigate(server.url() + "/#simulator?nodes=8&runs=2&mode=async" + beside);
        page.waitForSelector("#figures th:text('nodes 8')");

        takePicture("simulator-legend-" + width);
        assertThat(page.locator("#curve polygon").count()).isEqualTo(4);
        assertThat(page.evaluate(MISPLACED_TEXTS)).isEqualTo("");
        assertThat(Objects.requireNonNull(page.locator("#curve text").last().boundingBox()).height)
                .isGreaterThan(11);
        assertThat(page.evaluate("() => document.documentElement.scrollWidth")).isEqualTo(width);
    }

    @ParameterizedTest
    @CsvSource({"1280, 800", "390, 720"})
    void messageAndProgressAreInTheWindowWithTheForm(int width, int height) {
        page.setViewportSize(width, height);
        page.click("nav a[href='#simulator']");
        page.waitForSelector("#figures th:text('mode async')");

        enter("loss", "10");
        awaitText("failure", "loss must be");
        takePicture("simulator-message-" + width);
        assertInWindow("#failure");
        assertInWindow("#experiment [name=loss]");

        page.fill("#experiment [name=loss]", "10 %");
        enter("nodes", "3,000");
        page.waitForSelector("#progress[value]");
        takePicture("simulator-progress-" + width);
        assertInWindow("#progress");
        assertInWindow("#cancel");
    }

    private void enter(String field, String text) {
        page.fill("#experiment [name=" + field + "]", text);
        page.keyboard().press("Enter");
    }

    @Test
    void invalidInputIsRefusedWithItsFieldAndUnit() {
        page.click("nav a[href='#simulator']");
        page.waitForSelector("#figures th:text('mode async')");
        page.click("#models summary");
        page.selectOption("#experiment [name=mode]", "async");
        String figures = page.innerText("#figures");

        assertRefused("nodes", "nodes must be a whole number of 1 or more", "", "0", "2.5", "many");
        assertRefused("runs", "runs must be a whole number of 1 or more", "", "-1");
        assertRefused("loss", "loss must be at least 0 % and less than 100 %", "abc", "150%", "1o%", "10", "", "1 0 %");
        assertRefused(
                "interval", "interval must be 1 ms to 1 h in whole milliseconds", "0", "0.4 ms", "1.2.3 s", "2 h");
        assertRefused("latency", "latency must be 0 ms to 1 h in whole milliseconds", "0.4 ms", "-1", "9ms..1ms");
        assertRefused("seed", "seed must be a whole number", "", "1.5");
        assertRefused("failed-exchanges", "failed exchanges must be at least 0 %", "100 %");
        assertRefused("answers", "answers must be empty, or a whole number", "0");

        enter("nodes", "20,000");
        awaitText("failure", "nodes must be at most 10,000");
        assertThat(page.innerText("#figures")).isEqualTo(figures);
    }

    private void assertRefused(String field, String message, String... texts) {
        Locator input = page.locator("#experiment [name=" + field + "]");
        String before = input.inputValue();
        for (String text : texts) {
            enter(field, text);
            assertThat(page.textContent("#failure")).startsWith(message).contains(text);
            assertThat(input.getAttribute("aria-invalid")).isEqualTo("true");
        }
        input.fill(before);
    }

    @Test
    void simulatorRunsWithTheValuesThatWereTyped() throws IOException {
        page.click("nav a[href='#simulator']");
        page.selectOption("#experiment [name=mode]", "async");
        page.fill("#experiment [name=runs]", "2");
        page.fill("#experiment [name=interval]", "1,000 ms");
        page.fill("#experiment [name=latency]", "1.1 s");
        page.fill("#experiment [name=loss]", "0,7 %");
        enter("nodes", "7");
        page.waitForSelector("#figures th:text('nodes 7')");

        Download result = page.waitForDownload(() -> page.click("#json"));
        assertThat(Files.readString(result.path()))
                .contains("\"interval\":\"1000ms\"", "\"latency\":\"1100ms\"", "\"loss\":0.007,");
    }

    @Test
    void fieldsWithoutEffectAreDisabled() {
        page.navigate(server.url() + "/#simulator?nodes=5&runs=1&mode=async&loss=0.1");
        page.waitForSelector("#figures th:text('nodes 5')");
        assertDisabled("dissemination", "fanout");

        page.fill("#experiment [name=loss]", "0 %");
        assertDisabled("dissemination", "fanout", "loss-of");
        page.selectOption("#experiment [name=mode]", "sync");
        assertDisabled("fanout", "interval", "partners", "loss-of");
        page.selectOption("#experiment [name=dissemination]", "rumor");
        assertDisabled("partners", "loss-of");
        page.selectOption("#experiment [name=mode]", "async");
        assertDisabled("dissemination", "fanout", "loss-of");
    }

    private void assertDisabled(String... fields) {
        assertThat(page.locator("#experiment [name]:disabled").evaluateAll("all => all.map(field => field.name)"))
                .isEqualTo(List.of(fields));
    }

    @Test
    void reloadLeavesTheFormAsItWas() {
        page.click("nav a[href='#simulator']");
        assertReloadKeepsTheForm("mode async");
        assertThat(page.inputValue("#experiment [name=dissemination]")).isEqualTo("auto");

        page.selectOption("#experiment [name=dissemination]", "tree");
        page.selectOption("#experiment [name=mode]", "async");
        page.fill("#experiment [name=loss]", "10 %");
        enter("nodes", "7");
        assertReloadKeepsTheForm("nodes 7");
    }

    private void assertReloadKeepsTheForm(String result) {
        String texts = "() => [...document.querySelectorAll('#experiment [name]')].map(field => field.value).join(' ')";
        page.waitForSelector("#figures th:text('" + result + "')");
        Object before = page.evaluate(texts);
        page.reload();
        page.waitForSelector("#figures th:text('" + result + "')");
        assertThat(page.evaluate(texts)).isEqualTo(before);
    }

    private static boolean isSimulating() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(call -> call.getClassName().startsWith(Experiment.class.getPackageName()));
    }

    @Test
    void secondVisitorIsQueuedUntilFirstCancels() {
        page.navigate(server.url() + "/#simulator?nodes=2000&runs=1000&mode=sync");
        page.reload();
        page.waitForSelector("#progress[value]");
        Page other = visit(new Browser.NewContextOptions());
        other.click("nav a[href='#simulator']");
        other.waitForSelector("#failure:text('Yours comes next')");
        page.click("#cancel");
        other.waitForSelector("#figures th:text('mode async')");
        assertThat(other.textContent("#failure")).isEmpty();
    }
}
