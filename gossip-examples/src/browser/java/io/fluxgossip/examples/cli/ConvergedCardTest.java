package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.fixtures.Await;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the page's card of the converged state with what the nodes hold. */
class ConvergedCardTest extends BrowserTest {

    /** The nodes need about 20 s to regard those behind a cut as failed. */
    private static final Duration DETECTION = Duration.ofMinutes(1);

    private void awaitMembersOfReader(String... names) {
        Await.until(
                "node-1 has the members " + List.of(names),
                DETECTION,
                () -> node("node-1").currentMembers().stream()
                        .map(Member::name)
                        .toList()
                        .equals(List.of(names)));
    }

    private void awaitConverged(String value) {
        page.waitForFunction("value => document.getElementById('converged').textContent === value", value);
        awaitText("waiting", "Every node that is up holds “" + value + "”.");
    }

    /** The pause keeps the write on its writer for longer than the next exchange would. */
    @Test
    void nodesThatLackAnAsyncWriteAreNamedAndNoneAsFailed() {
        write("node-1", "old");
        awaitConverged("old");
        perform("mode", "node-1", "async");
        awaitText("mode-now", "exchanges digests");
        fleet.network().pause("node-3");

        write("node-3", "new");

        awaitText("waiting", "node-1, node-2, node-4 and node-5 lack “new”.");
        assertThat(page.innerText("#convergence"))
                .containsSubsequence("colour in flags, as node-3 holds it", "new", "on node-1 has emitted", "old")
                .doesNotContain("failed");
        assertThat(flags()).extracting(topic -> topic.get("colour")).containsExactly("old", "old", "new", "old", "old");
        fleet.network().resume("node-3");
        awaitConverged("new");
        awaitOnAll("colour", "new");
    }

    /** The assertions share one cut, since the detection of failures takes long. */
    @Test
    void longCutNamesFailedMembersAndEqualSumsOnItsSidesAreNoAgreement() {
        skipGuideTo(6);
        click("network", "cut");
        page.waitForSelector("#cut:text('2 | 3')");
        write("node-1", "left");
        write("node-5", "right");

        awaitText("waiting", "converged() waits for node-3, node-4 and node-5. node-1 and node-2 lack “right”.");

        awaitMembersOfReader("node-2");
        awaitText("waiting", "does not wait for node-3, node-4 and node-5, which node-1 regards as failed");
        awaitText("converged", "left");
        assertThat(page.textContent("#waiting")).doesNotContain("waits");

        write("node-2", "visits", "home", "1");
        awaitText("held-by", "home in visits");
        assertThat(page.textContent("#waiting"))
                .as("a subscription that began after the failures")
                .contains("does not wait for node-3, node-4 and node-5, which node-1");

        write("node-5", "visits", "home", "1");
        awaitInNodes("1", 5);
        awaitText("converged", "1");
        assertThat(page.textContent("#agreement")).contains("but these nodes hold different additions");
        assertThat(page.textContent("#waiting")).contains("different additions").doesNotContain("Every node");
        takePicture("equal-sums");

        advanceGuide(7);
        assertThat(page.textContent("#outcome")).endsWith("home = 2, the sum of all additions");
        assertThat(fleet.up())
                .extracting(node -> node.topic(Demo.VISITS).get("home"))
                .containsOnly(2L);
    }

    @Test
    void stoppedNodesAreNamedAsFailedOnceTheReaderRegardsThemSo() {
        perform("nodes", "node-4", "kill");
        write("node-2", "later");

        awaitMembersOfReader("node-2", "node-3", "node-5");
        awaitText("waiting", "does not wait for node-4, which node-1 regards as failed");
        awaitConverged("later");

        perform("nodes", "node-4", "start");
        page.waitForFunction("() => !document.getElementById('waiting').textContent.includes('failed')");
        assertThat(node("node-1").currentMembers()).extracting(Member::name).contains("node-4");

        fleet.up().stream().limit(4).forEach(GossipNode::dispose);
        awaitText("waiting", "does not wait for node-1, node-2, node-3 and node-4, which node-5 regards as failed");
        assertThat(page.textContent("#waiting"))
                .startsWith("converged() emits nothing while node-5 has no other member.");
    }

    @Test
    void cardFollowsTheKeyThatWasLastWritten() {
        write("node-1", "blue");
        awaitConverged("blue");
        perform("nodes", "node-5", "pause");

        write("node-1", "flags", "shape", "round");

        awaitText("held-by", "shape in flags");
        awaitText("waiting", "converged() waits for node-5. node-5 lacks “round”.");
        assertThat(page.textContent("#held")).isEqualTo("round");
        assertThat(page.textContent("#converged")).isEqualTo("no value");
        assertThat(node("node-5").topic(Demo.FLAGS).containsKey("shape")).isFalse();
        perform("nodes", "node-5", "resume");
        awaitConverged("round");

        write("node-2", "visits", "home", "7");

        awaitText("held-by", "home in visits, as node-2 holds it");
        awaitConverged("7");
        assertThat(fleet.up())
                .extracting(node -> node.topic(Demo.VISITS).get("home"))
                .containsOnly(7L);
    }

    @Test
    void longValuesConvergeAndAreToldApart() {
        String beginning = "v".repeat(100);
        write("node-1", beginning + "1");
        awaitConverged("v".repeat(40) + "…");
        assertThat(page.textContent("#waiting")).doesNotContain("waits");
        awaitOnAll("colour", beginning + "1");
        perform("nodes", "node-5", "pause");

        write("node-1", beginning + "2");

        awaitText("waiting", "converged() waits for node-5. node-5 lacks “vvv");
        awaitText("agreement", "colour has 2 states");
        assertThat(node("node-5").topic(Demo.FLAGS).get("colour")).endsWith("1");
    }
}
