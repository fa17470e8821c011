package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which combinations of Netty module versions prevent a node from starting. */
class NettyVersionsTest {

    @Test
    void modulesOfOneMinorVersionAreCompatible() {
        Map<String, String> versions = Map.of("io.netty.buffer", "4.2.18.Final", "io.netty.util", "4.2.19");

        assertThatCode(() -> NettyVersions.requireOneLine(versions)).doesNotThrowAnyException();
    }

    @Test
    void modulesOfTwoMinorVersionsAreReportedWithTheirVersionsAndTheBom() {
        Map<String, String> versions = Map.of("io.netty.buffer", "4.1.117.Final", "io.netty.util", "4.2.18.Final");

        assertThatIllegalStateException()
                .isThrownBy(() -> NettyVersions.requireOneLine(versions))
                .withMessageContainingAll("io.netty.buffer=4.1.117.Final", "io.netty.util=4.2.18.Final", "gossip-bom");
    }

    @Test
    void versionsOnTestClassPathAreCompatible() {
        assertThatCode(NettyVersions::check).doesNotThrowAnyException();
    }

    @Test
    void nativeTransportForArmIsOnTheClassPath() {
        assertThat(ClassLoader.getSystemResource("META-INF/native/libnetty_transport_native_epoll_aarch_64.so"))
                .isNotNull();
    }
}
