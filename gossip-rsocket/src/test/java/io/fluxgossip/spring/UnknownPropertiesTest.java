package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Checks which properties and environment variables count as unknown. */
class UnknownPropertiesTest {

    /** Returns the unknown names. The variables have a higher precedence than the file. */
    private static List<String> unknown(Map<String, Object> variables, Map<String, Object> file) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        environment.getPropertySources().addLast(new MapPropertySource("file", file));
        return UnknownProperties.in(environment).stream()
                .map(property -> property.getName().toString())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "FLUXGOSSIP_JOIN_TIMEOUT, 5s",
        "FLUXGOSSIP_JOINTIMEOUT, 5s",
        "FLUXGOSSIP_SEEDS_DNS, shop:7400",
        "FLUXGOSSIP_SEEDS_0, shop:7400",
        "FLUXGOSSIP_DISCOVERY_HOST, shop",
        "FLUXGOSSIP_SOCKET_KEEP_ALIVE_TIMEOUT, 5s",
        "FLUXGOSSIP_SOCKET_BOUNDS_KEEP_ALIVE_BYTES, 5",
        "FLUXGOSSIP_TAGS_RACK, 7",
        "FLUXGOSSIP_EXPECTED_MEMBERS, ''",
        "FLUXGOSSIP_TOPICS_FEATURE_FLAGS_MAX_KEYS, 5",
        "FLUXGOSSIP_PORT_7400_TCP_ADDR, 10.0.0.1",
        "FLUXGOSSIP_PORT, tcp://10.0.0.1:7400",
        "FLUXGOSSIP_SERVICE_PORT_GOSSIP, 7400",
        "FLUXGOSSIP_SERVICE_HOST, 10.0.0.1"
    })
    void onlyTheMisspeltVariableIsUnknown(String variable, String value) {
        assertThat(unknown(Map.of(variable, value, "FLUXGOSSIP_SEED", "shop:7400"), Map.of()))
                .containsExactly("fluxgossip.seed");
    }

    @ParameterizedTest
    @CsvSource({
        "joinTimeout, 5s",
        "expected-members, ''",
        "interval, often",
        "strict, perhaps",
        "name, ${UNSET}",
        "tags.a.b, c",
        "tags[a/b], c",
        "socket.bounds.keep-alive-bytes, 5",
        "topics[a.b].mode, async"
    })
    void settingIsKnownWhateverItsValue(String setting, String value) {
        assertThat(unknown(Map.of(), Map.of("fluxgossip." + setting, value, "fluxgossip.key", "k")))
                .containsExactly("fluxgossip.key");
    }

    @Test
    void overriddenSettingsAreKnown() {
        assertThat(unknown(
                        Map.of("FLUXGOSSIP_SEEDS", "a:1", "FLUXGOSSIP_JOIN_TIMEOUT", "1s", "FLUXGOSSIP_KEYS", ""),
                        Map.of(
                                "fluxgossip.seeds[0]", "b:1",
                                "fluxgossip.seeds[1]", "c:1",
                                "fluxgossip.keys[0]", "k",
                                "fluxgossip.join-timeout", "2s")))
                .isEmpty();
    }

    @Test
    void portThatAUserHasSetIsUnknown() {
        assertThat(unknown(Map.of("FLUXGOSSIP_PORT", "7400"), Map.of())).containsExactly("fluxgossip.port");
        assertThat(unknown(Map.of(), Map.of("fluxgossip.port", "7400", "fluxgossip.service-name", "shop")))
                .hasSize(2);
    }
}
