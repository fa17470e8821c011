package io.fluxgossip.diagnostics;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.testing.SimulatedCluster;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Failures of views and of work reach the log, also if no subscriber reports them. */
class SilentFailuresTest {

    @Test
    void failureOfAViewIsLoggedOnceWithItsKeyHoweverManyRetryIt() {
        try (LogLines log = new LogLines();
                SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> rows = cluster.topics(TopicSpec.of("rows", Codec.utf8(), Codec.utf8()))
                    .get(0);
            View<String, Integer> numbers = rows.view().mapValues((key, text) -> Integer.valueOf(text));
            numbers.keep().subscribe();
            numbers.filter((key, number) -> number > 0).keep().subscribe();
            cluster.advance(ofSeconds(1));
            for (int failures = 1; failures <= 2; failures++) {
                rows.put("broken", "no number").block();
                cluster.advance(ofSeconds(60));
                assertThat(log.count("a view has failed", "'broken'")).isEqualTo(failures);
                rows.remove("broken").block();
                cluster.advance(ofSeconds(60));
            }
        }
    }

    @Test
    void errorInWorkIsLoggedWithItsStackTraceAndAMinuteWithoutARunOnce() {
        try (LogLines log = new LogLines();
                SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            cluster.node("n1")
                    .singleton("job")
                    .run(stop -> Mono.fromRunnable(() -> {
                        throw new NoClassDefFoundError("Driver");
                    }))
                    .subscribe();
            cluster.advance(ofSeconds(200));
            assertThat(log.foreignWarnings()).anyMatch(line -> line.contains("work 'job' has failed for 'job'"));
            assertThat(log.count("work 'job' has not run for a minute", "Driver"))
                    .isOne();
        }
    }
}
