package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which combinations of Netty module versions prevent a node from starting. */
class NettyVersionsTest {

    @Test
    void modulesOfOneMinorVersionAreCompatible() {
        assertThat(NettyVersions.faultOf(Map.of(
                        "netty-buffer", "4.2.18.Final", "netty-common", "4.2.18.Final", "netty-handler", "4.2.19")))
                .isEmpty();
    }

    @Test
    void modulesOfTwoMinorVersionsAreReportedWithTheirVersions() {
        assertThat(NettyVersions.faultOf(Map.of("netty-buffer", "4.1.117.Final", "netty-common", "4.2.18.Final")))
                .hasValueSatisfying(fault -> assertThat(fault)
                        .contains("netty-buffer 4.1.117.Final, netty-common 4.2.18.Final", "gossip-bom"));
    }

    @Test
    void unusedModuleMayBeOlder() {
        assertThat(NettyVersions.faultOf(Map.of("netty-codec-redis", "4.1.90.Final", "netty-common", "4.2.18.Final")))
                .isEmpty();
    }

    @Test
    void versionsOnTestClassPathAreCompatible() {
        NettyVersions.check();
    }

    @Test
    void reactorNettyTooNewForNettyIsReportedWithPomSnippet() {
        assertThat(NettyVersions.faultOf(Map.of("netty-transport", "4.1.135.Final", "reactor-netty-core", "1.2.18")))
                .isEmpty();
        assertThat(NettyVersions.faultOf(Map.of("netty-transport", "4.1.135.Final", "reactor-netty-core", "1.3.8")))
                .hasValueSatisfying(fault -> assertThat(fault)
                        .contains("<artifactId>reactor-bom</artifactId>", "<version>2024.0.18</version>"));
    }

    @Test
    void oldReactorIsReplacedByATrainOfThisBuildThatRunsOnTheApplicationsNetty() throws IOException {
        List<String> trains = Pattern.compile("<reactor.version>(.*)</")
                .matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .map(found -> "<version>" + found.group(1) + "</version>")
                .toList();

        assertThat(NettyVersions.describeOldReactor("4.2.18.Final")).contains(trains.get(0));
        assertThat(NettyVersions.describeOldReactor("4.1.135.Final")).contains(trains.get(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.1.0", "4.1.0.Final", "4.1-SNAPSHOT", "1.3.0", "2026.1"})
    void versionOfAShadedApplicationIsIgnored(String own) {
        assertThat(NettyVersions.faultOf(
                        Map.of("netty-transport", own, "netty-buffer", own, "reactor-netty-core", own)))
                .isEmpty();
    }

    @Test
    void nativeTransportForArmIsOnTheClassPath() {
        assertThat(ClassLoader.getSystemResource("META-INF/native/libnetty_transport_native_epoll_aarch_64.so"))
                .isNotNull();
    }
}
