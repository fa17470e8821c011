package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.SpringProperties;

/** The run in which Spring only creates the beans, to write an AOT cache. */
class TrainingRunTest {

    /** Spring reads the property once, when the first context starts, so this JVM is not halted. */
    @BeforeEach
    void beginTraining() {
        new ApplicationContextRunner().run(context -> assertThat(context).hasNotFailed());
        SpringProperties.setProperty("spring.context.exit", "onRefresh");
    }

    @AfterEach
    void endTraining() {
        SpringProperties.setProperty("spring.context.exit", null);
    }

    private static void assertNodeHasNoPort(ApplicationContextRunner application) {
        application.run(context ->
                assertThat(context.getBean(GossipNode.class).address().port()).isZero());
    }

    @Test
    @Tag("long")
    void trainingUsesAClusterOfItsOwnAndNeitherTheSeedsNorTheStore(@TempDir Path store) {
        try (GossipNode peer = RSocketGossip.cluster("shop").name("peer").startNow(Applications.LIMIT);
                LogLines log = LogLines.ofAllLevels()) {
            assertNodeHasNoPort(Applications.shop()
                    .withPropertyValues(
                            "fluxgossip.bind=" + peer.address(),
                            "fluxgossip.seeds=" + peer.address(),
                            "fluxgossip.storage=" + store));

            assertThat(log.countAtAnyLevel("first@", ": second at 127.0.0.1:", "has joined"))
                    .isOne();
            assertThat(log.count("the training of updates")).isZero();
            assertThat(log.countAtAnyLevel("peer@")).isZero();
            assertThat(peer.currentMembers()).isEmpty();
            assertThat(store).isEmptyDirectory();
        }
    }

    @Test
    void trainingOfADisabledNodeStartsNoOtherNodes() {
        try (LogLines log = LogLines.ofAllLevels()) {
            assertNodeHasNoPort(Applications.shop().withPropertyValues("fluxgossip.enabled=false"));

            assertThat(log.countAtAnyLevel("of cluster local is listening")).isOne();
            assertThat(log.countAtAnyLevel("of cluster training")).isZero();
        }
    }
}
