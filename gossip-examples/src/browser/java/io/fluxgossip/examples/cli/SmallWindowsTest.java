package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that values, details and partitions are visible on a laptop and on a phone. */
@ParameterizedClass
@CsvSource({"1280, 800", "390, 720"})
class SmallWindowsTest extends BrowserTest {

    /** Returns the names of the boxes that lie outside the picture or on another box. */
    private static final String MISPLACED_BOXES = """
            async () => {
              await Promise.allSettled(document.getAnimations().map(animation => animation.finished));
              const picture = document.getElementById('picture').getBoundingClientRect();
              const boxes = [...document.querySelectorAll('#picture .node')];
              return boxes.filter(box => {
                const a = box.getBoundingClientRect();
                return a.left < picture.left || a.right > picture.right || a.top < picture.top || a.bottom > picture.bottom
                  || boxes.filter(other => other !== box).map(other => other.getBoundingClientRect())
                    .some(b => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom);
              }).map(box => box.textContent).join();
            }""";

    /** Returns the texts that are wider than their place. */
    private static final String OVERFLOWING_TEXTS = """
            () => [...document.querySelectorAll('.card :is(dt, dd, p)')]
              .filter(text => text.scrollWidth > text.clientWidth).map(text => text.textContent).join()""";

    private final int width;
    private final int height;

    SmallWindowsTest(int width, int height) {
        this.width = width;
        this.height = height;
    }

    @BeforeEach
    void openInWindow() {
        page.context().close();
        page = visitFolded(new Browser.NewContextOptions().setViewportSize(width, height));
    }

    @Test
    void controlsForWritingAreInTheWindowWithThePicture() {
        takePicture("start-" + width);
        write("node-2", "orange");
        awaitInNodes("orange", 5);
        awaitOnAll("colour", "orange");

        scrollToPicture();
        takePicture("write-" + width);
        assertInWindow("#write button[value=put]");
        assertInWindow("#picture");
    }

    @Test
    void detailsOpenInTheWindowAndShowLongKeysWithTheirValues() {
        String family = "👨‍👩‍👧";
        write("node-1", "flags", "k".repeat(45), "short");
        awaitText("took-what", "kkk");
        assertThat(page.evaluate(OVERFLOWING_TEXTS)).isEqualTo("");
        write("node-1", "flags", "long", "v".repeat(99) + family + "cut");
        awaitOnAll("k".repeat(45), "short");
        awaitText("wave", "on all 5 nodes");

        page.click("#picture [data-node=node-4]");

        awaitText("entries", "v".repeat(99) + family + "...");
        takePicture("details-" + width);
        assertInWindow("#closeup");
        assertInWindow("#entries dd:text('short')");
        assertThat(Objects.requireNonNull(
                                page.locator("#entries dd:text('short')").boundingBox())
                        .width)
                .isGreaterThan(100);
        assertThat(page.evaluate("() => document.documentElement.scrollWidth")).isEqualTo(width);
    }

    @Test
    void listOfEntriesSaysHowManyItLeavesOut() {
        click("write", "burst");
        awaitText("held-by", "key-1000");

        page.click("#picture [data-node=node-4]");

        awaitText("omitted", "900 more are not listed.");
        assertThat(page.locator("#entries dt").count()).isEqualTo(100);
        assertThat(node("node-4").topic(Demo.FLAGS).size()).isEqualTo(1_000);
    }

    @Test
    void boxesOfManySidesStayApartWithinThePicture() {
        page.click("#disturb > summary");
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");
        perform("nodes", "node-5", "isolate");
        assertSidesAreDrawn("2 | 2 | 1");

        perform("nodes", "node-1", "isolate");
        perform("nodes", "node-3", "isolate");
        assertSidesAreDrawn("1 | 1 | 1 | 1 | 1");
    }

    private void scrollToPicture() {
        page.locator("#picture").evaluate("picture => picture.scrollIntoView({ block: 'nearest' })");
    }

    private void assertSidesAreDrawn(String sizes) {
        page.waitForSelector("#cut:text('" + sizes + "')");
        int sides = new FleetNetwork(fleet).sides().size();
        scrollToPicture();
        assertThat(page.evaluate(MISPLACED_BOXES)).isEqualTo("");
        takePicture("sides-" + sides + "-" + width);
        assertInWindow("#picture");
        assertThat(page.locator("#picture .node").count()).isEqualTo(5);
        assertThat(page.locator("#links .cut").count()).isEqualTo(sides - 1);
    }
}
