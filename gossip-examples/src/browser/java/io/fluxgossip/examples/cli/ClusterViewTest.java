package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.examples.page.ObservedNetwork;
import io.fluxgossip.examples.page.PageServer;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.examples.page.Watched;
import io.fluxgossip.model.Address;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Tests the page's view of a cluster: values, partitions, the guide, and the figures of writes. */
class ClusterViewTest extends BrowserTest {

    /** Finds parts of the page that overlap, are cut off, or are wider than the window. */
    private static final String PROBLEMS = """
            () => {
              const isShown = part => part.checkVisibility() && !part.closest('.unseen');
              const kinds = 'button, input, select, dt, dd, p, canvas, small, b, time';
              const parts = [...document.querySelectorAll(`h1, h3, a, header p, #cluster :is(${kinds})`)]
                .filter(part => isShown(part) && part.textContent + part.value !== '');
              const name = part => `${part.tagName}#${part.id || part.textContent.trim().slice(0, 30)}`;
              const found = parts.filter(part => part.getBoundingClientRect().right > innerWidth + 1)
                .map(part => `${name(part)} is wider than the window`);
              if (document.documentElement.scrollWidth > innerWidth) {
                found.push('the page scrolls sideways');
              }
              document.querySelectorAll('.node span, .node strong').forEach(text => {
                if (text.scrollWidth > text.clientWidth) {
                  found.push(`${text.textContent} is cut off`);
                }
              });
              parts.forEach((one, place) => {
                const a = one.getBoundingClientRect();
                parts.slice(place + 1).filter(other => !one.contains(other) && !other.contains(one)).forEach(other => {
                  const b = other.getBoundingClientRect();
                  if (Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1
                      && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1) {
                    found.push(`${name(one)} and ${name(other)} overlap`);
                  }
                });
              });
              const last = document.getElementById('picture').getBoundingClientRect().bottom;
              if (last > innerHeight) {
                found.push(`the picture ends at ${last}, below the window`);
              }
              return found;
            }""";

    @Test
    void eachNodeShowsTheValueAndItsColour() {
        write("node-4", "orange");
        awaitInNodes("orange", 5);
        assertThat(page.evaluate("() => [...new Set([...document.querySelectorAll('#picture .node')]"
                        + ".map(node => getComputedStyle(node).borderColor))].join()"))
                .isEqualTo("rgb(230, 159, 0)");
        assertThat(page.evaluate("async () => { const { colourOf } = await import('./colours.js');"
                        + "return new Set([...'abcdefgh'].map(colourOf)).size; }"))
                .isEqualTo(8);
    }

    @Test
    void aCutIsDrawnAndEachBrowserNamesIt() {
        Page other = visit(new Browser.NewContextOptions());
        click("network", "cut");
        for (Page browser : List.of(page, other)) {
            browser.waitForSelector("#cut:text('Network cut: 2 | 3')");
            assertThat(browser.querySelectorAll("#links .cut")).hasSize(1);
            assertThat(browser.querySelectorAll("#links .across")).hasSize(6);
        }
        click("network", "heal");
        other.waitForSelector("#cut", new Page.WaitForSelectorOptions().setState(WaitForSelectorState.HIDDEN));
    }

    /** The text for screen readers says after each step which value each node has, and why. */
    @Test
    void theGuideShowsTheThreeUsesAndAPartition() {
        advanceGuide(1);
        assertThat(diagram()).contains("All 5 nodes have the same colour: blue");
        assertThat(page.textContent("#code")).contains("flags.view().value(");

        advanceGuide(2);
        assertThat(page.textContent("#code")).contains("countBy", "top(");
        List<Integer> users = Pattern.compile("\\d+")
                .matcher(page.innerText("#rooms"))
                .results()
                .map(count -> Integer.valueOf(count.group()))
                .toList();
        assertThat(users).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(users.stream().mapToInt(Integer::intValue).sum()).isEqualTo(12);

        advanceGuide(3);
        assertThat(page.textContent("#code")).contains("switchTo");
        assertThat(fleet.up())
                .allMatch(node -> !node.topic(ThreeUses.PRICES).mode().pushes());
        assertThat(page.innerText("#costs")).contains("ms", "kB/s").doesNotContain("–");
        String[] messages = page.innerText("#costs tbody tr:last-child").split("\t", -1);
        assertThat(Integer.parseInt(messages[1])).isGreaterThan(Integer.parseInt(messages[2]));

        advanceGuide(4);
        assertThat(page.innerText("#convergence")).containsSubsequence("pink", "blue", "converged() waits for node-5.");
        assertThat(diagram()).contains("pink on node-1, node-2, node-3 and node-4; blue on node-5");
        awaitLastStrip("0,114,178,255");

        advanceGuide(5);
        assertThat(page.textContent("#converged")).isEqualTo("pink");
        awaitLastStrip("204,121,167,255");

        advanceGuide(6);
        assertThat(diagram())
                .contains("The network is cut: node-1 and node-2 cannot reach node-3, node-4 and node-5")
                .contains("orange on node-3, node-4 and node-5; green on node-1 and node-2")
                .contains("Each side keeps its own value")
                .contains("cut off from node-1 and node-2");

        advanceGuide(7);
        assertThat(diagram())
                .contains("All 5 nodes have the same colour: orange")
                .doesNotContain("cut off");
        assertThat(page.textContent("#steps")).doesNotContain("not yet");
        assertThat(page.textContent("#next")).isEqualTo("Begin again");
    }

    private String diagram() {
        return page.locator("#picture").ariaSnapshot();
    }

    @Test
    void captionsAreDerivedFromTheValuesInThePicture() {
        Object captions = page.evaluate("""
                async () => {
                  const { viewOf } = await import('./view.js');
                  const node = name =>
                    ({ name, prints: { rooms: 'a', flags: 'b' }, values: { rooms: 'library', flags: 'red' } });
                  const write = (number, value) =>
                    ({ number, value, topic: 'rooms', key: 'user-1', writer: 'a', arrivals: { a: 0, b: 1 } });
                  const view = viewOf({
                    nodes: [node('a'), node('b')],
                    topics: [{ name: 'rooms', key: 'user-1' }, { name: 'flags', key: 'colour' }],
                    writes: [write(1, 'library'), write(2, 'garden')],
                    uses: { converged: { topic: 'flags', reader: 'a', members: ['b'], value: 'red' } },
                  }, 'rooms');
                  const { held, lacking } = view.uses.converged;
                  return [view.fate.text.split(',')[0], held, lacking.length];
                }""");

        assertThat((List<?>) captions).isEqualTo(List.of("user-1 = library", "red", 0));
    }

    @Test
    void theTimelineHasAnAxisAndMarksForTheSteps() {
        page.evaluate("""
                () => {
                  const pen = document.getElementById('strips').getContext('2d');
                  const fillText = pen.fillText.bind(pen);
                  window.labels = new Set();
                  pen.fillText = (text, ...place) => { labels.add(text); fillText(text, ...place); };
                }""");

        advanceGuide(1);

        page.waitForFunction("() => ['now', '−1 s', 'step 1'].every(label => labels.has(label))");
    }

    /** Waits until the strip of {@code converged()} ends with this colour. */
    private void awaitLastStrip(String colour) {
        page.waitForFunction(
                "colour => { const strips = document.getElementById('strips'); return strips.getContext('2d')"
                        + ".getImageData(strips.width - 4, strips.height - 28, 1, 1).data.join() === colour; }",
                colour);
    }

    @Test
    void theFiguresOfAWriteAreThoseOfTheNodesThatWereUp() {
        write("node-1", "early");
        page.waitForSelector("#took-what:text('until all 5 nodes had the last write')");
        String took = page.textContent("#took");
        click("nodes", "add");
        awaitInNodes("early", 6);
        assertThat(page.textContent("#took")).isEqualTo(took);
        assertThat(page.textContent("#took-what")).contains("all 5 nodes");
        click("network", "cut");
        page.waitForSelector("#cut:text('3 | 3')");
        write("node-1", "late");
        page.waitForSelector("#took:text('3 of 6')");
        assertThat(page.textContent("#took-what")).contains("3 are cut off");
    }

    @Test
    void nodeSelectedInDiagramCanBeIsolated() {
        page.click("#picture [data-node=node-3]");
        page.waitForSelector("#closeup h4:text('node-3')");
        click("nodes", "isolate");
        page.waitForSelector("#cut:text('4 | 1')");
        assertThat(page.textContent("#nodes .answer")).contains("| node-3");
        write("node-3", "alone");
        awaitInNodes("alone", 1);
    }

    @Test
    void theStripsShowWhatEachNodeHad() {
        write("node-1", "red");
        awaitInNodes("red", 5);
        page.waitForFunction("() => { const strips = document.getElementById('strips');"
                + "const pixels = strips.getContext('2d').getImageData(0, 0, strips.width, strips.height).data;"
                + "for (let at = 0; at < pixels.length; at += 4) {"
                + "if (pixels[at] === 213 && pixels[at + 1] === 94 && pixels[at + 2] === 0) { return true; } }"
                + "return false; }");
        assertThat(page.textContent("#log")).contains("colour = red, written by node-1");
    }

    /** Some nodes may receive the write by an exchange instead, and no push is drawn for them. */
    @Test
    void writeIsAnimatedAlongConnectionsThatCarriedIt() {
        write("node-1", "first");
        awaitInNodes("first", 5);
        page.evaluate("() => { window.dots = 0; new MutationObserver(changes => changes.forEach(change =>"
                + "change.addedNodes.forEach(node => { window.dots += node.classList.contains('dot') ? 1 : 0; })))"
                + ".observe(document.getElementById('links'), { childList: true }); }");
        write("node-1", "second");
        page.waitForFunction("() => window.dots > 0");
        awaitText("wave", "times slower");
        page.waitForFunction("() => document.querySelectorAll('#links .dot').length === 0");
        assertThat(Integer.parseInt(String.valueOf(page.evaluate("() => window.dots"))))
                .isBetween(1, 4);
    }

    @Test
    void aPushIsDrawnAlsoOverANewConnectionAndIfTheReceiverReportsItFirst() {
        Object carriers = page.evaluate("""
                async () => {
                  const { carrierOf } = await import('./cluster.js');
                  const write = { writer: 'a', arrivals: { a: 0, old: 0, fresh: 2, asked: 3 } };
                  const before = new Map([['a\\nold', 1], ['a\\nasked', 1]]);
                  const now = new Map([['a\\nold', 2], ['a\\nasked', 1], ['a\\nfresh', 1]]);
                  return ['a', 'old', 'fresh', 'asked'].map(name => carrierOf(name, write, now, before) ?? 'none');
                }""");
        assertThat(carriers).isEqualTo(List.of("none", "a", "a", "none"));
    }

    @Test
    void raceShowsLanesForSyncAndAsync() {
        click("race", "race");
        page.waitForFunction("() => [...document.querySelectorAll('#lanes li')]"
                + ".filter(lane => lane.textContent.includes('all 5 after')).length === 2");
        assertThat(page.innerText("#lanes")).contains("sync", "async");
        assertThat(page.querySelectorAll("#lanes i")).hasSize(10);
    }

    @Test
    void raceNamesTheModesAfterASwitch() {
        awaitText("race-modes", "flags is in sync mode, and telemetry in async mode");
        click("race", "race");
        awaitText("lanes", "flags, sync");

        perform("mode", "node-1", "async");

        awaitText("race-modes", "both are in async mode");
        assertThat(node("node-1").topic(Demo.FLAGS).mode().pushes()).isFalse();
        assertThat(page.textContent("#lanes")).as("the earlier write").contains("flags, sync");
        click("race", "race");
        awaitText("lanes", "flags, async");
    }

    @Test
    void plotOfTheLastWritesHasALegend() {
        write("node-1", "red");
        page.waitForSelector("#simulated");
        assertThat(page.innerText("#curves")).contains("newest write", "earlier writes", "simulated");
    }

    /** Tests the page of a node that is alone in its process, as with {@code node --http}. */
    @Test
    void pageOfSingleNodeShowsHealthAndAgreeingMembers() {
        MeterRegistry meters = new SimpleMeterRegistry();
        Watch watch = new Watch(
                List.of(new Watched("flags", node -> node.topic(Demo.FLAGS))), ObservedNetwork.unknown(), meters);
        watch.add(fleet.first());
        try (PageServer alone = PageServer.readOnly(new Address("127.0.0.1", 0), watch)) {
            page.navigate(alone.url() + "/#simulator");
            page.waitForSelector("#health:text('node-1 is up')");
            awaitText("agreeing", "5 of 5");
            flags().get(0).put("colour", "green").block(LIMIT);
            awaitInNodes("green", 1);
            flags().get(1).put("size", "42").block(LIMIT);
            awaitText("agreement", "All 5 nodes have the same size: 42.");
            awaitText("agreeing", "5 of 5");
            assertThat(page.innerText(".tiles"))
                    .contains("nodes have the last write of size", "sent by node-1")
                    .doesNotContain("1 of", "all 1 nodes");
            fleet.network().pause("node-5");
            flags().get(0).put("colour", "red").block(LIMIT);
            awaitText("agreement", "colour is red on node-1, node-2, node-3 and node-4. Unknown: node-5.");
            assertThat(page.textContent("#took")).isEqualTo("4 of 5");
            fleet.network().resume("node-5");
            awaitInNodes("has it", 4);
            assertThat(page.isVisible("#write")).isFalse();
            assertThat(page.isVisible("nav a[href='#simulator']")).isFalse();
            page.navigate("about:blank");
        }
    }

    @Test
    void nodeWithoutATopicIsUpAndHasDetails() {
        Watch watch = new Watch(List.of(), ObservedNetwork.unknown(), fleet.meters());
        watch.add(fleet.first());
        try (PageServer alone = PageServer.readOnly(new Address("127.0.0.1", 0), watch)) {
            page.navigate(alone.url());
            page.click("#picture [data-node=node-1]");
            awaitText("members", "node-5");
            assertThat(page.textContent("#closeup h4")).isEqualTo("node-1");
            assertThat(page.textContent("#health")).isEqualTo("node-1 is up");
            assertThat(page.textContent("#agreement")).isEqualTo("node-1 is up, and has no topic.");
            page.navigate("about:blank");
        }
    }

    @Test
    void additionsOnBothSidesOfACutAreSaidToCountAndReachAllNodes() {
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");
        write("node-1", "visits", "home", "3");
        write("node-5", "visits", "home", "4");
        awaitText("log", "node-1 and node-2 cannot be reached");
        assertThat(page.textContent("#log")).contains("node-3, node-4 and node-5 cannot be reached");
        assertThat(page.innerText("#agreement"))
                .contains("The additions on all sides count")
                .doesNotContain("keeps");
        assertThat(page.innerText("#wave")).startsWith("node-5 added 4 to home");

        click("network", "heal");

        awaitInNodes("7", 5);
        awaitText("log", "node-1 added 3 to home: on all 5 nodes");
        awaitText("log", "node-5 added 4 to home: on all 5 nodes");
        assertThat(page.textContent("#log")).doesNotContain("replaced", "home =");
        assertThat(page.textContent("#took-what")).startsWith("until all 5 nodes had the last write");
    }

    @Test
    void errorAppearsInItsFormAndSettingsAreSharedAcrossBrowsers() {
        page.selectOption("#nodes select[name=node]", "node-2");
        click("nodes", "start");
        page.waitForSelector("#nodes .answer.failed:text('node-2 is up')");
        assertThat(browserErrors).hasSize(1);
        browserErrors.clear();
        page.selectOption("#network select[name=latency]", "200");
        page.waitForSelector("#network .answer:text('200 ms')");
        assertThat(visit(new Browser.NewContextOptions()).inputValue("#network select[name=latency]"))
                .isEqualTo("200");
    }

    @Test
    void pageAsksForTheNewUrlAfterTheServerHasStartedAgain() {
        Address address = new Address("127.0.0.1", URI.create(server.url()).getPort());
        server.close();
        page.waitForSelector("#lost");
        server = DemoCommand.page(fleet, DemoCommand.watch(fleet), address);
        awaitText("lost", "Open the new URL");
        page = visit(new Browser.NewContextOptions());
        browserErrors.clear();
        write("node-1", "again");
        awaitInNodes("again", 5);
    }

    @Test
    void unknownFragmentShowsTheCluster() {
        page.click("nav a[href='#simulator']");
        page.navigate(server.url() + "/#nonsense");

        page.waitForSelector("#picture");
        assertThat(page.getAttribute("nav a[href='#cluster']", "aria-current")).isEqualTo("page");
        assertThat(page.getAttribute("nav a[href='#simulator']", "aria-current"))
                .isNull();
    }

    @Test
    void manyWritesNeitherFloodThePageNorMakeItGrow() {
        while (fleet.size() < 20) {
            fleet.startOne(LIMIT);
        }
        fleet.awaitEachOther(LIMIT);
        page.context().close();
        server.close();
        server = DemoCommand.page(fleet, DemoCommand.watch(fleet), new Address("127.0.0.1", 0));
        browserErrors.clear();
        page = visit(new Browser.NewContextOptions());
        List<Topic<String, String>> flags = flags();
        Disposable load = Flux.interval(Duration.ofMillis(50))
                .onBackpressureDrop()
                .concatMap(tick -> flags.get((int) (tick % flags.size())).put("colour", "v" + tick % 7))
                .subscribe();
        page.waitForTimeout(5_000);
        page.evaluate("() => { window.received = [];"
                + "new EventSource('frames').onmessage = () => window.received.push(performance.now()); }");
        int before = elements();
        page.waitForTimeout(5_000);
        double rate = Double.parseDouble(String.valueOf(page.evaluate(
                "() => 1000 * (window.received.length - 1) / (window.received.at(-1) - window.received[0])")));
        int after = elements();
        load.dispose();
        System.err.printf("20 nodes: %.1f frames a second, %d elements, then %d%n", rate, before, after);
        assertThat(rate).as("five, and what a timer is early or late").isBetween(1.0, 5.5);
        assertThat(after).isLessThanOrEqualTo(before + before / 20);
    }

    /** Counts the elements of the page, except the short-lived animated dots. */
    private int elements() {
        return Integer.parseInt(String.valueOf(page.evaluate("() => document.querySelectorAll(':not(.dot)').length")));
    }

    /** Creates the animation for the README. */
    @Test
    @EnabledIfSystemProperty(named = "gossip.pictures", matches = ".+")
    void guideIsRecordedAsAnimatedGif() throws IOException {
        page = visitFolded(new Browser.NewContextOptions().setViewportSize(1_280, 860));
        Path file = PICTURES.resolve("demo.gif");
        try (AnimatedGif picture = new AnimatedGif(file)) {
            picture.add(page.screenshot(), 1_500);
            for (int step = 1; step <= STEPS; step++) {
                page.click("#next");
                page.waitForTimeout(300);
                picture.add(page.screenshot(), 400);
                page.waitForFunction("step => document.querySelectorAll('#steps .done').length === step", step);
                page.waitForTimeout(800);
                picture.add(page.screenshot(), 2_800);
            }
        }
        assertThat(Files.size(file)).isBetween(50_000L, 2_000_000L);
    }

    /**
     * Nothing may overlap, be cut off, or be wider than the window. The diagram must be visible without scrolling, also
     * on a phone.
     */
    @ParameterizedTest
    @CsvSource({"1440, 900, LIGHT", "1024, 768, DARK", "390, 844, LIGHT"})
    void layoutHasNoOverlapOrOverflow(int width, int height, ColorScheme scheme) throws IOException {
        page.context().close();
        page = visitFolded(
                new Browser.NewContextOptions().setViewportSize(width, height).setColorScheme(scheme));
        String name = width + "-" + scheme.name().toLowerCase(Locale.ROOT);
        for (int step = 1; step <= STEPS; step++) {
            advanceGuide(step);
            page.evaluate("() => window.scrollTo(0, 0)");
            page.waitForTimeout(600);
            page.screenshot(new Page.ScreenshotOptions()
                    .setFullPage(width < 1_440)
                    .setPath(Path.of("target", "layout-" + name + "-" + step + ".png")));
            assertThat((List<?>) page.evaluate(PROBLEMS)).as("step %d", step).isEmpty();
            if (width == 390) {
                BoundingBox button =
                        Objects.requireNonNull(page.locator("#next").boundingBox());
                BoundingBox result =
                        Objects.requireNonNull(page.locator("#result").boundingBox());
                assertThat(result.y - button.y - button.height)
                        .as("the result follows its button")
                        .isBetween(0.0, 40.0);
                assertThat(page.locator("#outcome").isVisible()).isTrue();
            }
            if (width == 1_440) {
                assertThat(page.evaluate("() => document.documentElement.scrollHeight"))
                        .isEqualTo(height);
            }
        }
        page.click("#more > summary");
        page.click("#disturb > summary");
        page.evaluate("() => window.scrollTo(0, 0)");
        assertThat((List<?>) page.evaluate(PROBLEMS)).as("unfolded").isEmpty();
    }

    @Test
    void logKeepsItsTimesAndEntriesAfterAChangeOfTopicAndFollowsTheHealing() {
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");
        write("node-1", "flags", "colour", "green");
        write("node-5", "flags", "colour", "orange");
        write("node-1", "flags", "shape", "round");
        awaitText("log", "shape = round, written by node-1: on 2 of 5 nodes");
        List<String> times = page.locator("#log time").allTextContents();
        assertThat(page.locator("#log span").allTextContents())
                .satisfiesExactly(
                        shape -> assertThat(shape).endsWith("node-3, node-4 and node-5 cannot be reached"),
                        orange -> assertThat(orange).endsWith("node-1 and node-2 cannot be reached"),
                        green -> assertThat(green).endsWith("node-3, node-4 and node-5 cannot be reached"),
                        cut -> assertThat(cut).startsWith("The network is cut"));
        page.waitForFunction("last => new Date().toLocaleTimeString('en-GB') !== last", times.getFirst());

        page.selectOption("#topic", "rooms");
        assertThat(page.locator("#log time").allTextContents()).containsExactly(times.getLast());
        page.selectOption("#topic", "flags");
        assertThat(page.locator("#log time").allTextContents()).isEqualTo(times);

        click("network", "heal");
        awaitText("log", "shape = round, written by node-1: on all 5 nodes");
        awaitText("log", "colour = orange, written by node-5: on all 5 nodes");
        assertThat(page.textContent("#log li:has-text('green')")).containsAnyOf("has replaced it", "on all 5 nodes");
        assertThat(page.textContent("#log")).contains("whole again").doesNotContain("cannot be reached");

        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");
        assertThat(page.textContent("#log")).as("in a later cut").doesNotContain("cannot be reached");
    }

    @Test
    void pageOfSingleNodeNamesMembersWithoutTheTopicAndShowsNoDelay() {
        TopicSpec<String, String> spec = TopicSpec.of("own", Codec.utf8(), Codec.utf8());
        Watch watch = new Watch(
                List.of(new Watched("own", node -> node.topic(spec))), ObservedNetwork.unknown(), fleet.meters());
        watch.add(fleet.first());
        node("node-2").topic(spec);
        try (PageServer alone = PageServer.readOnly(new Address("127.0.0.1", 0), watch)) {
            page.navigate(alone.url());
            page.click("#more > summary");
            awaitInNodes("does not have this topic", 3);
            awaitInNodes("has this topic", 1);

            fleet.first().topic(spec).put("size", "42").block(LIMIT);
            awaitText("agreement", "size is 42 on node-1 and node-2. Without this topic: node-3, node-4 and node-5.");
            awaitInNodes("does not have this topic", 3);
            assertThat(page.innerText("#cluster"))
                    .doesNotContainIgnoringCase("unknown")
                    .doesNotContain("0.0 ms");
            page.evaluate("() => window.scrollTo(0, 0)");
            assertThat((List<?>) page.evaluate(PROBLEMS)).isEmpty();
            takePicture("without-topic");

            node("node-3").topic(spec);
            fleet.startOne(LIMIT).topic(spec);
            awaitInNodes("has it", 3);
            awaitInNodes("does not have this topic", 2);
            page.navigate("about:blank");
        }
    }

    @Test
    void writeThatReachesNoOtherNodeHasNoDelay() {
        perform("nodes", "node-1", "isolate");
        write("node-1", "alone");
        awaitText("wave", "on 1 of 5 nodes; node-2, node-3, node-4 and node-5 cannot be reached");

        fleet.up().stream().skip(1).forEach(GossipNode::dispose);
        write("node-1", "last");

        awaitText("wave", "colour = last");
        assertThat(page.innerText("#cluster")).doesNotContain("0.0 ms", "all 1 nodes");
    }
}
