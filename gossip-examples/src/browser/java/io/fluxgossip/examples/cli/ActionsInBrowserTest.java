package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Compares what the page reports of switches, restarts and refused actions with the state of the nodes. */
class ActionsInBrowserTest extends BrowserTest {

    @Test
    void eachNodeShowsItsOwnModeDuringACut() {
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");

        perform("mode", "node-1", "async");
        write("node-4", "pushed");

        awaitText("mode-now", "sync mode on node-3, node-4 and node-5, and in async mode on node-1 and node-2");
        assertThat(page.textContent("#travel")).isEqualTo("mixed");
        for (GossipNode node : fleet.up()) {
            assertThat(page.textContent("#picture [data-node=" + node.id().name() + "] small"))
                    .isEqualTo(node.topic(Demo.FLAGS).mode().pushes() ? "sync" : "async");
        }
        click("network", "heal");
        awaitText("mode-now", "flags is in async mode: it exchanges");
        assertThat(flags()).noneMatch(topic -> topic.mode().pushes());
    }

    @Test
    void nodeThatStartsDuringACutJoinsOneSide() {
        perform("nodes", "node-3", "kill");
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 2')");
        write("node-1", "left");
        write("node-5", "right");

        perform("nodes", "node-3", "start");

        page.waitForSelector("#cut:text('2 | 3')");
        awaitInNodes("right", 3);
        assertThat(flags())
                .extracting(topic -> topic.get("colour"))
                .containsExactly("left", "left", "right", "right", "right");
        assertThat(fleet.network().isCut("node-3", "node-1")).isTrue();
    }

    @Test
    void nodeReturnsToItsSideAlsoIfAnotherWasAddedMeanwhile() {
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");
        perform("nodes", "node-2", "kill");
        perform("nodes", "node-2", "add");
        page.waitForSelector("#cut:text('1 | 4')");

        perform("nodes", "node-2", "start");

        page.waitForSelector("#cut:text('2 | 4')");
        assertThat(new FleetNetwork(fleet).sides()).first().isEqualTo(List.of("node-1", "node-2"));
    }

    @Test
    void actionsWithoutEffectAreRefused() {
        perform("nodes", "node-2", "resume");
        awaitRefusal("nodes", "node-2 is not paused");
        perform("nodes", "node-2", "pause");
        perform("nodes", "node-2", "pause");
        awaitRefusal("nodes", "node-2 is paused already");
        perform("nodes", "node-2", "kill");
        perform("nodes", "node-2", "resume");
        awaitRefusal("nodes", "node-2 is not up");
        perform("nodes", "node-2", "start");
        assertThat(fleet.network().isPaused("node-2")).isFalse();

        perform("write", "node-1", "remove");
        awaitRefusal("write", "node-1 has no key 'colour' in flags");
    }

    @Test
    void overflowOfACounterIsRefusedAndCountsNothing() {
        write("node-1", "visits", "home", Long.toString(Long.MAX_VALUE));
        page.waitForSelector("#write .answer:text('node-1 added')");

        write("node-1", "visits", "home", "1");

        awaitRefusal("write", "adding 1 would take the counter 'home' beyond the range");
        assertThat(node("node-1").topic(Demo.VISITS).get("home")).isEqualTo(Long.MAX_VALUE);
        assertThat(page.isDisabled("#write button[value=remove]")).isTrue();
        page.selectOption("#topic", "flags");
        assertThat(page.isEnabled("#write button[value=remove]")).isTrue();
    }

    @Test
    void restartedAndAddedNodesWriteTelemetry() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Disposable feeding = new Demo(fleet, nowhere).feed();
        try {
            perform("nodes", "node-3", "kill");
            perform("nodes", "node-3", "start");
            perform("nodes", "node-3", "add");

            for (String name : List.of("node-3", "node-6")) {
                node("node-1")
                        .topic(Demo.TELEMETRY)
                        .changes()
                        .ofType(Change.Put.class)
                        .filter(put -> put.version().origin().equals(node(name).id()))
                        .blockFirst(LIMIT);
            }
            page.selectOption("#topic", "telemetry");
            page.click("#picture [data-node=node-1]");
            awaitText("entries", "node-6.heap");
        } finally {
            feeding.dispose();
        }
    }
}
