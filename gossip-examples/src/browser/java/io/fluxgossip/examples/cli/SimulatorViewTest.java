package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.simulator.Experiment;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the page's view of the simulator. */
class SimulatorViewTest extends BrowserTest {

    /** One second, and as much again for a machine that stalls. */
    private static final Duration CANCELLED_WITHIN = Duration.ofSeconds(2);

    @Test
    void simulatorOpensWithResultsOfBothModes() {
        page.click("nav a[href='#simulator']");
        page.waitForSelector("#figures th:text('mode sync')");
        page.waitForSelector("#figures th:text('mode async')");
        assertThat(page.querySelectorAll("#curve polygon")).hasSize(2);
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

    /** A link of an earlier version contains the fanout also in async mode, where it had no effect on the nodes. */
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
