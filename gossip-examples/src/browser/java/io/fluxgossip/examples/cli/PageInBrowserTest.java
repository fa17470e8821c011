package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.examples.page.Recorder;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.model.Address;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Clicks each button of the page, and checks its effect on the page and on the nodes. */
class PageInBrowserTest extends BrowserTest {

    /** Number of colours that the strips of the last four of five nodes have at their right end. */
    private static final String COLOURS_OF_STRIPS = "() => { const strips = document.getElementById('strips');"
            + "const row = (strips.height - 18 * devicePixelRatio) / 5;"
            + "const colours = [1, 2, 3, 4].map(place => strips.getContext('2d')"
            + ".getImageData(strips.width - 8, row * (place + 0.5), 1, 1).data.join());"
            + "return new Set(colours.filter(colour => colour !== '0,0,0,0')).size; }";

    private static final int BUSY_NODES = 30;

    /**
     * Limit of the processor time of a browser task; the goal is 200 ms. Its elapsed time would mostly measure the
     * nodes and the other tests on the same machine.
     */
    private static final int LONGEST_TASK_MILLIS = Integer.getInteger("gossip.longest.task", 500);

    private static final int BUSY_SECONDS = Integer.getInteger("gossip.busy.seconds", 8);

    /** Maximum size of a recording of ten minutes. */
    private static final long MAX_RECORDED_BYTES = 5_000_000;

    @Test
    void aWriteIsSeenEverywhereAndRemovedEverywhere() {
        page.fill("#write input[name=value]", "<b>bold</b>");
        click("write", "put");
        awaitText("wave", "on all 5 nodes");
        awaitText("agreement", "All 5 nodes have the same");
        awaitOnAll("colour", "<b>bold</b>");
        click("write", "remove");
        awaitOnAll("colour", "");
        click("write", "burst");
        page.waitForFunction("() => [...document.querySelectorAll('#table tbody tr')]"
                + ".every(row => row.cells[3].textContent === '1000')");
    }

    @Test
    void theModeIsSwitchedForAll() {
        click("mode", "async");
        awaitText("mode-now", "exchanges digests");
        flags().forEach(topic -> assertThat(
                        topic.modes().filter(mode -> !mode.pushes()).blockFirst(LIMIT))
                .isNotNull());
        click("write", "put");
        awaitText("wave", "on all 5 nodes");
        click("mode", "sync");
        awaitText("mode-now", "pushes each update");
    }

    @Test
    void twoSidesOfACutAreTwoColoursUntilItIsHealed() {
        click("network", "cut");
        page.fill("#write input[name=value]", "here");
        click("write", "put");
        awaitText("agreement", "has 2 states");
        page.selectOption("#write select[name=node]", "node-5");
        page.fill("#write input[name=value]", "there");
        click("write", "put");
        awaitText("wave", "written by node-5");
        assertThat(flags().get(0).get("colour")).isEqualTo("here");
        click("network", "heal");
        awaitText("agreement", "All 5 nodes have the same");
        awaitOnAll("colour", "there");
    }

    @Test
    void oneWayPartitionLetsWritesPassInOneDirection() {
        click("network", "cut-one-way");
        click("write", "put");
        awaitText("agreement", "has 2 states");
        page.selectOption("#write select[name=node]", "node-5");
        page.fill("#write input[name=key]", "shape");
        click("write", "put");
        page.waitForFunction("() => document.querySelector('tr[data-node=node-1]').cells[3].textContent === '2'");
        click("network", "heal");
        awaitText("agreement", "All 5 nodes have the same");
    }

    @Test
    void pausedNodeLagsUntilResumed() {
        page.selectOption("#nodes select[name=node]", "node-2");
        click("nodes", "pause");
        click("write", "put");
        awaitText("wave", "on 4 of 5 nodes");
        awaitText("agreement", "has 2 states");
        page.click("#picture [data-node=node-2]");
        awaitText("missing", "It lacks colour of node-1: ");
        click("nodes", "resume");
        awaitText("wave", "on all 5 nodes");
        awaitText("agreement", "All 5 nodes have the same");
    }

    @Test
    void selectedNodeShowsEntriesMembersAndCounters() {
        click("write", "put");
        awaitText("wave", "on all 5 nodes");
        page.click("#picture [data-node=node-4]");
        awaitText("entries", "colour");
        awaitText("entries", "green");
        assertThat(page.textContent("#members")).contains("node-1", "node-5").doesNotContain("node-4");
        awaitText("counters", "pushes.received");
        page.focus("#picture [data-node=node-4]");
        page.keyboard().press("Enter");
        page.waitForSelector("#closeup", new Page.WaitForSelectorOptions().setState(WaitForSelectorState.HIDDEN));
    }

    @Test
    void recordingReplaysRepeatablyAndPageReturnsToLiveView(@TempDir Path folder) {
        Path file = folder.resolve("demo.jsonl");
        Recorder recorder = new Recorder(file, DemoCommand.watch(fleet), true);
        click("write", "put");
        awaitText("wave", "on all 5 nodes");
        click("nodes", "kill");
        page.waitForSelector("tr[data-node=node-1] td:nth-child(2):text('gone')");
        page.waitForTimeout(1_000);
        recorder.close();
        page.setInputFiles("#file", file);
        page.waitForSelector("#moment");
        String first = moment("max");
        assertThat(first).contains("node-1 gone", "node-5 up", "colour, written by node-1: on all 5 nodes");
        String log = page.textContent("#log");
        assertThat(log).contains("node-1 is gone", "colour, written by node-1");
        assertThat(moment("0")).isNotEqualTo(first);
        assertThat(page.textContent("#log")).doesNotContain("node-1 is gone");
        assertThat(moment("max")).isEqualTo(first);
        assertThat(page.textContent("#log")).isEqualTo(log);
        assertThat(page.evaluate(COLOURS_OF_STRIPS))
                .as("of four nodes that agree")
                .isEqualTo(1);
        page.click("#live");
        click("nodes", "start");
        page.waitForSelector("tr[data-node=node-1] td:nth-child(2):text('up')");
    }

    /** Seeks to this time of the recording, and returns the text that the page shows. */
    private String moment(String millis) {
        return String.valueOf(page.evaluate(
                "value => { const moment = document.getElementById('moment');"
                        + "moment.value = value === 'max' ? moment.max : value;"
                        + "moment.dispatchEvent(new Event('input'));"
                        + "return [...document.querySelectorAll('#table tbody tr')]"
                        + ".map(row => row.cells[0].textContent + ' ' + row.cells[1].textContent).join(', ')"
                        + "+ document.getElementById('wave').textContent"
                        + "+ document.getElementById('agreement').textContent; }",
                millis));
    }

    /** So many nodes share boxes in the diagram. Names must never be interpreted as markup. */
    @Test
    void hostileNamesOfManyNodesAreRenderedAsText(@TempDir Path folder) throws IOException {
        StringBuilder lines = new StringBuilder("""
                {"what":"begun","at":0,"format":1}
                {"what":"mode","at":0,"topic":"<u>t</u>","mode":"sync"}
                """);
        for (int node = 0; node < 80; node++) {
            lines.append("""
                    {"what":"member","at":0,"node":"<img src=x onerror=alert(%d)>","address":"","state":"up"}
                    """.formatted(node));
        }
        Path file = Files.writeString(folder.resolve("names.jsonl"), lines);
        page.setInputFiles("#file", file);
        page.waitForSelector("#picture .node :text('80 nodes')");
        assertThat(page.querySelectorAll("#table tbody tr")).hasSize(80);
        assertThat(page.querySelectorAll("#links line")).isEmpty();
        assertThat(page.querySelectorAll("main img, main u")).isEmpty();
        assertThat(page.textContent("#table")).contains("<img src=x onerror=alert(79)>");
    }

    /** Runs thirty nodes with 200 writes a second, while the page is open and a recording runs. */
    @Test
    void aBusyClusterLeavesThePageResponsive(@TempDir Path folder) throws IOException {
        while (fleet.size() < BUSY_NODES) {
            fleet.startOne(LIMIT);
        }
        fleet.awaitEachOther(LIMIT);
        page.context().close();
        server.close();
        Watch watch = DemoCommand.watch(fleet);
        server = DemoCommand.page(fleet, watch, new Address("127.0.0.1", 0));
        browserErrors.clear();
        page = visit(new Browser.NewContextOptions());
        browser.startTracing(page, new Browser.StartTracingOptions().setCategories(List.of("toplevel")));
        page.evaluate("() => {"
                + "document.addEventListener('click', event => { window.clicked = event.timeStamp; }, true);"
                + "const wave = document.getElementById('wave');"
                + "new MutationObserver(() => { if (wave.textContent.startsWith('colour')) {"
                + "window.shown ??= performance.now(); } }).observe(wave, { childList: true }); }");
        List<Topic<String, String>> flags = flags();
        Path file = folder.resolve("busy.jsonl");
        Disposable load = Flux.interval(Duration.ofMillis(5))
                .onBackpressureDrop()
                .concatMap(tick -> flags.get((int) (tick % flags.size())).put("key-" + tick % 100, "v" + tick))
                .subscribe();
        Recorder recorder = new Recorder(file, watch, false);
        page.waitForTimeout(1_000);
        long begun = Files.size(file);
        page.waitForTimeout(BUSY_SECONDS * 1_000.0);
        long recorded = Files.size(file) - begun;
        click("write", "put");
        awaitText("wave", "colour = green, written by node-1");
        recorder.close();
        load.dispose();
        long longestMillis = longestTaskMillis(browser.stopTracing());
        System.err.printf(
                "busy page: click to wave %s ms, longest task %s ms, %d bytes recorded in %d s%n",
                page.evaluate("() => Math.round(window.shown - window.clicked)"),
                longestMillis,
                recorded,
                BUSY_SECONDS);
        assertThat(longestMillis).isPositive().isLessThan(LONGEST_TASK_MILLIS);
        assertThat(begun + recorded * 600 / BUSY_SECONDS).isLessThan(MAX_RECORDED_BYTES);
    }

    /** Returns the most processor time that a task has taken on any thread. A trace has it in microseconds. */
    private static long longestTaskMillis(byte[] trace) {
        return Pattern.compile("\"tdur\":(\\d+)")
                .matcher(new String(trace, StandardCharsets.UTF_8))
                .results()
                .mapToLong(task -> Long.parseLong(task.group(1)) / 1_000)
                .max()
                .orElseThrow();
    }

    @Test
    void latencyAndLossControlsApplyToNetwork() {
        page.selectOption("#network select[name=latency]", "200");
        page.waitForSelector("#network .answer:text('200 ms longer')");
        page.selectOption("#network select[name=loss]", "0.1");
        page.waitForSelector("#network .answer:text('200 ms longer, and 10 %')");
        click("write", "put");
        awaitText("wave", "on all 5 nodes after ");
        page.waitForFunction("() => [...document.querySelectorAll('#table tbody tr')]"
                + ".some(row => parseFloat(row.cells[4].textContent) >= 200)");
    }

    @Test
    void nodesAreKilledStartedAndAdded() {
        page.selectOption("#nodes select[name=node]", "node-3");
        click("nodes", "kill");
        page.waitForSelector("tr[data-node=node-3] td:nth-child(2):text('gone')");
        assertThat(fleet.up()).extracting((GossipNode node) -> node.id().name()).doesNotContain("node-3");
        click("nodes", "start");
        page.waitForSelector("tr[data-node=node-3] td:nth-child(2):text('up')");
        click("nodes", "add");
        page.waitForSelector("tr[data-node=node-6] td:nth-child(2):text('up')");
        assertThat(fleet.up()).hasSize(6);
    }

    @Test
    void experimentsAreComparedAndTheirLinkRunsThemAgain() throws IOException {
        page.click("nav a[href='#simulator']");
        page.fill("#experiment input[name=nodes]", "20");
        page.click("#run");
        page.waitForSelector("#figures th:text('nodes 20')");
        assertThat(page.innerText("#figures")).contains("nodes 20", "100 %");
        page.click("#keep");
        page.fill("#experiment input[name=nodes]", "50");
        page.click("#run");
        page.waitForSelector("#figures th:text('nodes 50')");
        String figures = page.innerText("#figures");
        assertThat(figures).contains("nodes 20");
        assertThat(page.querySelectorAll("#curve polygon")).hasSize(2);
        Download csv = page.waitForDownload(() -> page.click("#csv"));
        assertThat(Files.readString(csv.path())).startsWith("experiment,millis,mean,p5,p50,p95\n\"nodes 20\",0,");
        Page again = browser.newPage();
        again.navigate(page.url());
        again.waitForSelector("#figures th:text('nodes 50')");
        assertThat(again.innerText("#figures")).isEqualTo(figures);
    }

    @ParameterizedTest
    @CsvSource({"light, 1280, 900", "dark, 1280, 900", "phone, 390, 844"})
    void eachViewHasNoAccessibilityViolations(String name, int width, int height) throws IOException {
        page.context().close();
        page = visit(new Browser.NewContextOptions()
                .setViewportSize(width, height)
                .setColorScheme(name.equals("dark") ? ColorScheme.DARK : ColorScheme.LIGHT));
        click("write", "put");
        awaitText("wave", "on all 5 nodes");
        for (int step = 1; step <= 4; step++) {
            advanceGuide(step);
        }
        page.waitForTimeout(1_500);
        show("cluster", name);
        page.click("nav a[href='#simulator']");
        page.click("#run");
        page.waitForSelector("#downloads:not([hidden])");
        show("simulator", name);
    }

    private void show(String view, String name) throws IOException {
        page.screenshot(new Page.ScreenshotOptions().setPath(PICTURES.resolve("page-" + view + "-" + name + ".png")));
        page.evaluate(script("axe.min.js"));
        Object found = page.evaluate("async () => (await axe.run()).violations"
                + ".map(one => one.id + ': ' + one.nodes.map(node => node.html).join(' '))");
        assertThat((List<?>) found).as("%s, %s", view, name).isEmpty();
    }
}
