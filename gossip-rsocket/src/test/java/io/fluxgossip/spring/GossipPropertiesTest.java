package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MutuallyExclusiveConfigurationPropertiesException;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that each property reaches the node, or is refused with its name. */
class GossipPropertiesTest {

    @Test
    void clusterNameDefaultsToApplicationNameAndPropertiesConfigureNode() {
        Applications.shop()
                .withPropertyValues("fluxgossip.tags.zone=eu", "fluxgossip.keys=0123456789abcdef,fedcba9876543210")
                .run(context -> {
                    GossipNode node = context.getBean(GossipNode.class);
                    GossipNode peer = RSocketGossip.cluster("shop")
                            .secret(Keyring.of("fedcba9876543210"))
                            .seeds(Seeds.fixed(node.address()))
                            .startNow(Applications.LIMIT);
                    try {
                        Member met = Applications.awaitMet(peer, node).member();
                        assertThat(met.name()).isEqualTo("shop-1");
                        assertThat(met.tags()).isEqualTo(Map.of("zone", "eu"));
                    } finally {
                        peer.dispose();
                    }
                });
    }

    @Test
    void aNodeKeepsItsDurableTopicsInADirectory(@TempDir Path directory) {
        Applications.shop()
                .withPropertyValues("fluxgossip.name=shop-0", "fluxgossip.storage=" + directory)
                .run(context -> assertThat(directory.resolve("shop-0.mv")).isNotEmptyFile());
        for (int start = 0; start < 3; start++) {
            Applications.nameless()
                    .withPropertyValues("fluxgossip.storage=" + directory)
                    .run(context -> assertThat(context).hasNotFailed());
        }
        assertThat(directory.toFile().list((parent, name) -> name.endsWith(".mv")))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            cluster                        | ''         | must have a name
            bind                           | here       | must be host:port
            advertise                      | 0.0.0.0:1  | others could not reach this node there
            seeds                          | 10.0.0.8   | must be host:port
            seeds-dns                      | shop:0     | a port of 1 to 65535
            interval                       | 0s         | at least 1 ms
            socket.max-message-size        | 1KB        | the default is 1 MiB
            socket.keep-alive              | 1ms        | peers refuse shorter ones
            socket.keep-alive-timeout      | 1s         | at least 3 s
            socket.connect-timeout         | 0s         | must be positive
            socket.bounds.keep-alive-bytes | 0          | must be at least 1
            ssl.bundle                     | none       | no SSL bundle has this name
            """, delimiter = '|')
    void aSettingThatCannotWorkIsRefusedByItsName(String property, String value, String reason) {
        Applications.shop()
                .withPropertyValues("fluxgossip." + property + "=" + value)
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .isInstanceOfSatisfying(InvalidConfigurationPropertyValueException.class, refusal -> {
                            assertThat(refusal.getName()).isEqualTo("fluxgossip." + property);
                            assertThat(refusal.getReason()).contains(reason);
                        }));
    }

    @Test
    void refusedClusterKeyDoesNotAppearInStackTrace() {
        Applications.shop()
                .withPropertyValues("fluxgossip.keys=hunter2")
                .run(context -> assertThat(context.getStartupFailure())
                        .extracting(Throwables::getStackTrace)
                        .asString()
                        .contains("must have at least 16 bytes")
                        .doesNotContain("hunter2"));
    }

    @Test
    void seedsAndSeedsDnsAreMutuallyExclusive() {
        Applications.shop()
                .withPropertyValues("fluxgossip.seeds=10.0.0.8:7400", "fluxgossip.seeds-dns=shop:7400")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .isInstanceOf(MutuallyExclusiveConfigurationPropertiesException.class));
    }

    @Test
    void configurationMetadataDescribesEachProperty() throws IOException {
        try (InputStream file =
                GossipProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            JsonNode properties = JsonMapper.builder().build().readTree(file).get("properties");
            assertThat(properties)
                    .hasSizeGreaterThan(15)
                    .allSatisfy(property -> assertThat(property.has("description"))
                            .as(property.get("name").asString())
                            .isTrue());
        }
    }

    /** A deployment sets an environment variable, and a file of the application has the other property. */
    @Test
    void theSeedsOfTheHigherSourceAreUsed() {
        Applications.shop().run(first -> {
            GossipNode seed = first.getBean(GossipNode.class);
            Applications.shop()
                    .withSystemProperties("fluxgossip.seeds=127.0.0.1:1")
                    .withPropertyValues("fluxgossip.name=shop-2", "fluxgossip.seeds-dns=" + seed.address())
                    .run(second -> Applications.awaitMet(second.getBean(GossipNode.class), seed));
            Applications.shop()
                    .withSystemProperties("fluxgossip.seeds-dns=nowhere.invalid:1")
                    .withPropertyValues("fluxgossip.name=shop-3", "fluxgossip.seeds=" + seed.address())
                    .run(third -> Applications.awaitMet(third.getBean(GossipNode.class), seed));
        });
    }

    @Test
    void emptySeedsDnsIsTreatedAsUnset() {
        Applications.shop()
                .withPropertyValues("fluxgossip.seeds=127.0.0.1:1", "fluxgossip.seeds-dns=")
                .run(context -> assertThat(context).hasSingleBean(GossipNode.class));
    }

    @Test
    void aSettingThatIsMisspeltCausesAWarning() {
        try (LogLines log = new LogLines()) {
            Applications.shop()
                    .withPropertyValues(
                            "fluxgossip.seed=127.0.0.1:1",
                            "fluxgossip.port=tcp://10.0.0.1:7400",
                            "fluxgossip.service-host=10.0.0.1",
                            "fluxgossip.jointimeout=5s")
                    .run(context -> assertThat(context).hasSingleBean(GossipNode.class));
            assertThat(log.count("fluxgossip.seed is no setting")).isEqualTo(1);
            assertThat(log.count("is no setting")).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.bundel", "ssl-bundle", "socket.conect-timeout", "cache", "tag.zone"})
    @Tag("slow")
    void anUnknownSettingIsNamedAlsoWithoutANode(String unknown) {
        try (LogLines log = new LogLines()) {
            new ApplicationContextRunner()
                    .withUserConfiguration(Applications.Everything.class)
                    .withPropertyValues(
                            "fluxgossip." + unknown + "=x",
                            "fluxgossip.tags.zone=a",
                            "fluxgossip.keys[0]=k",
                            "fluxgossip.socket.keepAlive=1s")
                    .run(context -> assertThat(context).doesNotHaveBean(GossipNode.class));
            assertThat(log.count("fluxgossip." + unknown + " is no setting")).isOne();
            assertThat(log.count("is no setting")).isOne();
        }
    }

    @Test
    void anOperatorSetsModeAndLimitsOfTopics() {
        Applications.shop()
                .withPropertyValues("fluxgossip.topics.flags.mode=async", "fluxgossip.topics.flags.max-keys=1")
                .run(context -> {
                    Topic<String, String> flags = Applications.flags(context);
                    assertThat(flags.mode()).isEqualTo(Mode.async(Duration.ofSeconds(1)));
                    flags.put("one", "on").block(Applications.LIMIT);
                    Mono<Version> another = flags.put("another", "on");
                    assertThatThrownBy(() -> another.block(Applications.LIMIT))
                            .isInstanceOf(WriteRefusedException.class);
                });
    }
}
