package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Guide;
import io.fluxgossip.fixtures.Manual;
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

    /** Sends requests without a socket. The filter does not count its path. */
    private static final String MOCKS = """
            // Mocks.java
            package shop;

            import org.springframework.context.ApplicationContext;
            import org.springframework.mock.http.server.reactive.*;
            import org.springframework.web.bind.annotation.*;
            import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
            import reactor.core.publisher.*;

            @RestController
            record Mocks(ApplicationContext context) {
                @GetMapping("/actuator/mock")
                Mono<String> mock() {
                    var handler = WebHttpHandlerBuilder.applicationContext(context).build();
                    var request = MockServerHttpRequest.get("/articles").build();
                    return Flux.range(0, 6)
                            .map(number -> new MockServerHttpResponse())
                            .concatMap(response -> handler.handle(request, response).thenReturn(response))
                            .map(response -> response.getStatusCode() == null ? 200 : response.getStatusCode().value())
                            .reduce("", (statuses, status) -> statuses + status + " ");
                }
            }
            """;

    private static String example() throws IOException {
        return Files.readString(Path.of("../src/main/java/io/fluxgossip/examples/RateLimit.java"))
                .replace("package io.fluxgossip.examples", "// RateLimit.java\npackage shop")
                .replaceFirst("(?s)private static \\S+ serve.*", "}");
    }

    private static String filter() throws IOException {
        return Manual.example("recipes/RateLimitFilter.java").replace("ofMinutes(1)", "ofDays(36_500)");
    }

    @Test
    void clientGetsItsLimitAcrossInstancesAndWithParallelRequests(@TempDir Path folder) throws IOException {

        List<String> session = Manual.blocks(Guide.CURRENT.example("rate-limit"), "console")
                .get(0)
                .lines()
                .toList();
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            shop.compile(List.of(example(), filter()));
            shop.start(0);
            shop.start(1);

            assertThat(shop.shell(session.get(0).substring("$ ".length()))).isEqualTo(session.get(1));
            String statuses = shop.shell("curl --no-progress-meter -Z --parallel-immediate --interface 127.0.0.2"
                    + " -o /dev/null -w '%{http_code}\\n' '127.0.0.1:8080/articles?[1-40]' | sort | uniq -c");
            assertThat(statuses).isEqualToNormalizingWhitespace("5 200 35 429");
        }
    }

    @Test
    void preflightsAndMockRequestsAreNotCounted(@TempDir Path folder) throws IOException {
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            shop.compile(List.of(example(), filter(), MOCKS));
            shop.start(0);
            String get = "curl -s -o /dev/null -w '%{http_code} ' '127.0.0.1:8080/articles?[1-6]'";

            assertThat(shop.shell("curl -s 127.0.0.1:8080/actuator/mock"))
                    .isEqualTo("200 ".repeat(6).strip());
            assertThat(shop.shell(get + " -X OPTIONS -H 'Origin: https://partner.example'"
                            + " -H 'Access-Control-Request-Method: PUT'"))
                    .doesNotContain("429");
            assertThat(shop.shell(get)).isEqualTo("200 ".repeat(5) + "429");
        }
    }
}
