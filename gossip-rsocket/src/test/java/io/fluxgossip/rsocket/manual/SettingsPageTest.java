package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.internal.JoinRules;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.RSocketSpec;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the table of docs/settings.md against the code. {@code GuideExampleTest} checks its Spring
 * properties.
 */
class SettingsPageTest {

    private static final NodeSpec NODE = NodeSpec.of("cluster", "name");
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("topic", Codec.utf8(), Codec.utf8());

    private static List<String> row(String call) throws IOException {
        String line = Files.readAllLines(Path.of("../docs/settings.md")).stream()
                .filter(each -> each.startsWith("| `" + call + "` |"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no row for " + call));
        return Stream.of(line.split("\\|", -1)).skip(1).map(String::strip).toList();
    }

    private static Stream<String> setters(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> method.getReturnType() == type)
                .map(Method::getName);
    }

    @Test
    void eachSettingIsListed() throws IOException {
        String page = Files.readString(Path.of("../docs/settings.md"));

        assertThat(Stream.of(
                                NodeSpec.class,
                                RSocketGossip.class,
                                RSocketSpec.class,
                                TopicSettings.class,
                                TopicSpec.class,
                                EventSpec.class)
                        .flatMap(SettingsPageTest::setters))
                .filteredOn(name -> !Set.of("withBind", "withAdvertised").contains(name))
                .allSatisfy(name -> assertThat(page).containsPattern("[`.]" + name + "[`(]"));
    }

    private static String text(Duration time) {
        return time.toString().substring(2).toLowerCase(Locale.ROOT);
    }

    @Test
    void theDefaultsAreThoseOfTheCode() throws IOException {
        NodeConfig node = NodeConfig.of(new NodeId("name", 1));
        TopicConfig topic = SPEC.config();
        RSocketSpec socket = RSocketSpec.DEFAULT;
        Map<String, Object> defaults = Map.ofEntries(
                Map.entry("bind", socket.bind()),
                Map.entry("joinWithin", JoinRules.DEFAULT.withinMillis() / 1_000 + "s"),
                Map.entry("node.joinUnansweredWithin", Objects.toString(JoinRules.DEFAULT.unansweredWithin(), "none")),
                Map.entry("node.detection", text(node.detection().interval())),
                Map.entry("node.maxLinks", node.maxLinks()),
                Map.entry("node.maxClockAhead", text(node.maxClockAhead())),
                Map.entry("node.deltaBytes", node.deltaBytes() / 1_024 + "KB"),
                Map.entry("socket.withMaxMessageBytes", socket.maxMessageBytes() / (1 << 20) + "MB"),
                Map.entry("socket.withKeepAlive", text(socket.keepAlive())),
                Map.entry("socket.withConnectTimeout", text(socket.connectTimeout())),
                Map.entry("spec.mode", topic.mode().equals(Mode.sync()) ? "sync" : topic.mode()),
                Map.entry("spec.dissemination", topic.dissemination()),
                Map.entry("spec.reconciliation", topic.reconciliation()),
                Map.entry("spec.exchanges", topic.exchanges()),
                Map.entry("spec.maxKeys", topic.limits().maxKeys()),
                Map.entry("spec.maxEntryBytes", topic.limits().maxEntryBytes() / 1_024 + "KB"),
                Map.entry("spec.maxTombstones", topic.limits().maxTombstones()),
                Map.entry("spec.tombstoneTtl", text(topic.tombstoneTtl())));
        for (Map.Entry<String, Object> setting : defaults.entrySet()) {
            assertThat(row(setting.getKey()).get(2))
                    .as(setting.getKey())
                    .isEqualTo(setting.getValue().toString());
        }
        EventSpec<String> events = TopicSpec.events("events", Codec.utf8());
        assertThat(events.keep(Duration.parse("PT" + row("spec.keep").get(2)))).isEqualTo(events);
    }

    @Test
    void theEndsOfEachRangeAreAcceptedAndNothingBeyond() throws IOException {
        Map<String, IntFunction<?>> setters = Map.of(
                "node.expectedMembers", NODE::expectedMembers,
                "node.maxLinks", NODE::maxLinks,
                "node.deltaBytes", NODE::deltaBytes,
                "node.heapBudget", NODE::heapBudget,
                "socket.withMaxMessageBytes", RSocketSpec.DEFAULT::withMaxMessageBytes,
                "socket.withKeepAlive",
                        millis -> RSocketSpec.DEFAULT.withKeepAlive(Duration.ofMillis(millis), Duration.ofMinutes(1)),
                "spec.maxKeys", SPEC::maxKeys,
                "spec.maxBytes", SPEC::maxBytes,
                "spec.maxEntryBytes", SPEC::maxEntryBytes,
                "spec.maxTombstones", SPEC::maxTombstones);
        for (Map.Entry<String, IntFunction<?>> setter : setters.entrySet()) {
            String[] range = row(setter.getKey()).get(3).split(" ", -1);
            assertEnd(setter.getValue(), Integer.parseInt(range[0]), -1);
            if (range[1].equals("to")) {
                assertEnd(setter.getValue(), Integer.parseInt(range[2]), 1);
            }
        }
    }

    private static void assertEnd(IntFunction<?> setter, int end, int outwards) {
        assertThat(setter.apply(end)).isNotNull();
        assertThatIllegalArgumentException().isThrownBy(() -> setter.apply(end + outwards));
    }
}
