package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's rate limit on two instances, with a window that does not end during the test. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "a client has the address 127.0.0.2")
class GuideRateLimitTest {

    @Test
    void clientGetsItsLimitAcrossInstancesAndWithParallelRequests(@TempDir Path folder) throws IOException {
        String example = Files.readString(Path.of("../src/main/java/io/fluxgossip/examples/RateLimit.java"))
                .replace("package io.fluxgossip.examples", "// RateLimit.java\npackage shop")
                .replaceFirst("(?s)private static \\S+ serve.*", "}");
        String filter = GuideDeployment.blocksOf("rate-limit", "java").get(0).replace("ofMinutes(1)", "ofDays(36_500)");
        List<String> session =
                GuideDeployment.blocksOf("rate-limit", "console").get(0).lines().toList();
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            shop.compile(List.of(example, filter));
            shop.start(0);
            shop.start(1);

            assertThat(shop.shell(session.get(0).substring("$ ".length()))).isEqualTo(session.get(1));
            String statuses = shop.shell("curl --no-progress-meter -Z --parallel-immediate --interface 127.0.0.2"
                    + " -o /dev/null -w '%{http_code}\\n' '127.0.0.1:8080/articles?[1-40]' | sort | uniq -c");
            assertThat(statuses).isEqualToNormalizingWhitespace("5 200 35 429");
        }
    }
}
