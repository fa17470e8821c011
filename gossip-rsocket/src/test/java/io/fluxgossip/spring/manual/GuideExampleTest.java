package io.fluxgossip.spring.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.Manual;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.cache.GossipCacheManager;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.netty.http.client.HttpClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that the pages on Spring Boot agree with the code. */
class GuideExampleTest {

    private static String page = "";
    private static String settings = "";

    @BeforeAll
    static void readThePage() throws IOException {
        page = Manual.page("spring-boot");
        settings = Manual.page("settings");
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(match -> match.group(1).replaceAll("\\s+", " ").strip())
                .toList();
    }

    @Test
    void codeOnPageMatchesTestedExample() throws IOException {
        String example = Files.readString(Path.of("src/test/java/io/fluxgossip/spring/manual/GuideExample.java"));
        assertThat(Manual.example("recipes/Flags.java").replaceAll("\\s+", " "))
                .contains(found("// docs begin\n(.*?)// docs end", example));
    }

    @Test
    @Tag("slow")
    void exampleKeepsExistingValueOfCluster() {
        try (GossipNode other = RSocketGossip.cluster("shop").name("shop-2").startNow(Applications.LIMIT)) {
            Topic<String, String> flags = other.topic(Applications.Flags.FLAGS);
            flags.put("dark-mode", "on").block(Applications.LIMIT);
            Applications.web(GuideExample.Topics.class, GuideExample.FlagsController.class)
                    .withPropertyValues("fluxgossip.seeds=" + other.address())
                    .run(context -> Applications.client(context.getSourceApplicationContext())
                            .get()
                            .uri("/flags/dark-mode")
                            .responseContent()
                            .asString()
                            .filter("data: on\n\n"::equals)
                            .blockFirst(Applications.LIMIT));
            assertThat(flags.get("dark-mode")).isEqualTo("on");
        }
    }

    /** Uses the YAML, the beans and the properties of the page at once, with free ports instead of the fixed ones. */
    @Test
    void theSnippetsWorkTogetherAndOneInstanceDoesNotWaitForTheOther() throws IOException {
        String yaml = page.split("```yaml\n", -1)[1].split("```", -1)[0];
        yaml = yaml.replace(":7400", ":" + FreePorts.next()).replace(":7401", ":" + FreePorts.next());
        String[] ofYaml = yaml.replace("fluxgossip:\n", "")
                .replace("\n  ", "\nfluxgossip.")
                .split("\n", -1);
        List<String> properties = found("\n(fluxgossip\\.(?:features|caches): \\w+)\n", page);
        assertThat(properties).containsExactly("fluxgossip.features: flags", "fluxgossip.caches: true");

        Applications.web(GuideExample.Topics.class, GuideExample.FlagsController.class)
                .withPropertyValues(ofYaml)
                .withPropertyValues(properties.toArray(String[]::new))
                .run(context -> {
                    Applications.flags(context).ready().block(Duration.ofSeconds(6)); // less than the usual wait
                    HttpClient client = Applications.client(context.getSourceApplicationContext());
                    Stream.of("dark-mode/on", "limit/5", "colour/red")
                            .forEach(flag -> client.put()
                                    .uri("/flags/" + flag)
                                    .response()
                                    .block(Applications.LIMIT));

                    Client features = OpenFeatureAPI.getInstance().getClient();
                    Await.until("the flag", () -> features.getBooleanValue("dark-mode", false));
                    assertThat(features.getIntegerValue("limit", 0)).isEqualTo(5);
                    assertThat(features.getStringValue("colour", "")).isEqualTo("red");
                    assertThat(context).hasSingleBean(GossipCacheManager.class);
                });
    }

    @Test
    void theSettingsOfTheExampleExist() {
        List<String> lines = found("```yaml\n[^`]*?fluxgossip:\n(.*?)\n\\w", page);
        assertThat(lines).hasSize(1);
        assertThat(found("([a-z-]+): ", String.join(" ", lines)))
                .hasSize(2)
                .allSatisfy(setting -> assertThat(settings).contains("| `" + setting + "` |"));
    }

    @Test
    void eachSettingIsDocumentedWithItsDefault() throws IOException {
        try (InputStream file = getClass().getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            for (JsonNode property : JsonMapper.builder().build().readTree(file).get("properties")) {
                String name = property.get("name").asString();
                String standard = property.path("defaultValue").asString("");
                assertThat(name.startsWith("fluxgossip.") ? settings : page)
                        .contains("| `" + name.replace("fluxgossip.", "") + "` | "
                                + (standard.isEmpty() ? "" : standard + " |"));
            }
        }
    }
}
