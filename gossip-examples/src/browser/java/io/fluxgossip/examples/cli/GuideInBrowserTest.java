package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Address;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Follows the page's guide after other writes, across reloads, with the keyboard, and without nodes. */
class GuideInBrowserTest extends BrowserTest {

    @Test
    void guideWorksAfterOtherWritesAndAfterEachReload() {
        write("node-1", "prices", "price", "2.50");
        write("node-2", "rooms", "guest", "attic");
        perform("write", "node-2", "burst");
        write("node-1", "flags", "colour", "pink");

        for (int step = 1; step <= STEPS; step++) {
            advanceGuide(step);
            assertNodesAreAsAfter(step);
            page.reload();
            page.waitForSelector("#picture .node");
            assertThat(page.locator("#steps .done").count()).isEqualTo(step);
            if (step < 4) {
                write("node-3", "prices", "price", "step " + step);
            }
        }

        assertThat(page.textContent("#steps"))
                .contains("converged() stayed blue, and waited for node-5", "all held colour = pink", "orange, won")
                .doesNotContain("not yet", "–");
    }

    private void assertNodesAreAsAfter(int step) {
        switch (step) {
            case 1 -> assertColours("blue", "blue", "blue", "blue", "blue");
            case 2 -> {
                assertThat(node("node-5").topic(ThreeUses.ROOMS).size()).isEqualTo(1_013);
                assertThat(page.textContent("#rooms li:first-child")).isEqualTo("attic1001");
            }
            case 3 ->
                assertThat(node("node-1").topic(ThreeUses.PRICES).mode().pushes())
                        .isFalse();
            case 4 -> assertColours("pink", "pink", "pink", "pink", "blue");
            case 5 -> assertColours("pink", "pink", "pink", "pink", "pink");
            case 6 -> assertColours("green", "green", "orange", "orange", "orange");
            default -> assertColours("orange", "orange", "orange", "orange", "orange");
        }
    }

    private void assertColours(String... colours) {
        assertThat(flags()).extracting(topic -> topic.get("colour")).containsExactly(colours);
    }

    @Test
    void captionsFollowTheStateAfterAWaitAndAnotherWrite() {
        skipGuideTo(3);
        advanceGuide(4);
        awaitText("outcome", "stayed blue");

        page.setDefaultTimeout(60_000); // The paused node is regarded as failed after about 20 s.
        awaitText("converged", "pink");

        assertThat(page.textContent("#outcome")).isEmpty();
        advanceGuide(5);
        advanceGuide(6);
        write("node-1", "flags", "shape", "round");
        awaitText("held-by", "shape");
        advanceGuide(7);
        assertThat(page.textContent("#outcome")).endsWith("shape = round");
    }

    @Test
    void enterGoesThroughAllSteps() {
        assertThat(page.getAttribute("nav a[href='#cluster']", "aria-current")).isEqualTo("page");
        page.focus("#next");

        for (int step = 1; step <= STEPS; step++) {
            page.keyboard().press("Enter");
            awaitStep(step);
            assertThat(page.evaluate("() => document.activeElement.id")).isEqualTo("next");
        }

        assertColours("orange", "orange", "orange", "orange", "orange");
    }

    @Test
    void stepWithoutAResultGetsNoTickAndCanBeRepeated() {
        fleet.network().loss(1);
        page.click("#next");

        awaitText("guide-failure", "The step has no result");
        assertThat(page.locator("#steps .done").count()).isZero();
        assertThat(node("node-2").topic(Demo.FLAGS).get("colour")).isNull();
        assertThat(page.textContent("#next")).isEqualTo("Write blue");
        assertThat(page.isEnabled("#next")).isTrue();
    }

    @Test
    void withoutNodesThePageSaysWhatToDoAndThatWorks() {
        for (String name : fleet.namesUp()) {
            perform("nodes", name, "kill");
        }
        awaitText("agreement", "No node is up.");
        awaitText("waiting", "click “Start again”");
        page.click("#next");
        awaitText("guide-failure", "click “Start again”");
        click("write", "put");
        awaitRefusal("write", "click “Start again”");
        click("mode", "async");
        awaitRefusal("mode", "click “Start again”");
        click("network", "cut");
        awaitRefusal("network", "click “Start again”");
        takePicture("without-nodes");
        assertThat(page.innerText("#cluster"))
                .doesNotContain("undefined", "null", "NaN")
                .doesNotContainPattern("\\s-\\d");

        perform("nodes", "node-1", "add");
        page.waitForSelector("#picture [data-node=node-6]");
        page.click("#next");
        awaitText("guide-failure", "needs two nodes");
        perform("nodes", "node-2", "start");
        awaitText("agreement", "All 2 nodes");
        advanceGuide(1);
        assertColours("blue", "blue");
    }

    @Test
    void rankingGoesOnAfterMinutesAndWithoutItsNodeAndSaysWhyItMissesMoves() {
        VirtualTimeScheduler timer = VirtualTimeScheduler.create();
        page.navigate("about:blank");
        server.close();
        server = DemoCommand.page(fleet, DemoCommand.watch(fleet), new Address("127.0.0.1", 0), timer);
        page.navigate(server.url());
        skipGuideTo(1);
        advanceGuide(2);
        awaitText("move", "The ranking is that of node-5.");

        timer.advanceTimeBy(Duration.ofMinutes(3));
        assertRankingFollowsWrites("attic", timer);

        perform("nodes", "node-5", "kill");
        awaitText("move", "The ranking is that of node-4.");
        assertRankingFollowsWrites("cellar", timer);

        perform("nodes", "node-4", "pause");
        awaitText("move", "node-4, which is paused");
        perform("nodes", "node-4", "resume");
        click("network", "cut");
        awaitText("move", "node-4, which is cut off from node-1 and node-2.");
    }

    /** Puts all users into a room, and waits until the ranking has that room, and until the guide has emptied it. */
    private void assertRankingFollowsWrites(String room, VirtualTimeScheduler timer) {
        Topic<String, String> rooms = node("node-1").topic(ThreeUses.ROOMS);
        rooms.keys().forEach(user -> rooms.put(user, room).block(LIMIT));
        awaitText("rooms", room);
        Await.until("all users have left the " + room, LIMIT, () -> {
            timer.advanceTimeBy(Duration.ofSeconds(1));
            return !String.valueOf(page.textContent("#rooms")).contains(room);
        });
    }

    @Test
    void pricesAreWrittenAndMeasuredAfterTheirWriterAndReaderHaveStopped() {
        page.evaluate("async () => (await import('./actions.js')).act({ do: 'prices' })");
        page.evaluate("() => { new EventSource('frames').onmessage = event => {"
                + " window.measured = JSON.parse(event.data).uses.costs.sync?.writes; }; }");
        page.waitForFunction("() => window.measured > 0");

        perform("nodes", "node-1", "kill");
        perform("nodes", "node-5", "kill");

        awaitText("agreement", "Stopped: node-1 and node-5.");
        page.waitForFunction("before => window.measured > before + 50", page.evaluate("() => window.measured"));
        assertThat(page.textContent("#costs")).doesNotContain("-");
    }
}
