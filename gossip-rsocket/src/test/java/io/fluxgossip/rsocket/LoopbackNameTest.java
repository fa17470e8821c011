package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.rsocket.secret.Keyring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a key does not listen on loopback by accident. The test needs a JVM with a hosts file of its own. */
@Tag("slow")
class LoopbackNameTest {

    /** Prints whether a node starts on each host, with a key and without one. */
    static final class Starts {

        private Starts() {}

        static void main(String[] hosts) {
            RSocketGossip open = RSocketGossip.cluster("shop");
            RSocketGossip keyed = open.secret(Keyring.of("a key of at least 16 bytes"));
            for (String host : hosts) {
                IO.println(host + " with a key: " + outcomeOf(keyed.bind(host, 0)));
            }
            IO.println("shop-1 without a key: " + outcomeOf(open.bind("shop-1", 0)));
            Runtime.getRuntime().halt(0);
        }

        private static String outcomeOf(RSocketGossip settings) {
            try {
                settings.startNow(Cluster.LIMIT).dispose();
                return "starts";
            } catch (IllegalArgumentException refused) {
                return String.valueOf(refused.getMessage());
            }
        }
    }

    @Test
    void hostNameThatResolvesToLoopbackFailsTheStartUnlessItSaysSo(@TempDir Path directory) throws IOException {
        Path hosts = Files.writeString(
                directory.resolve("hosts"), "127.0.0.1 localhost a.localhost\n127.0.1.1 shop-1 notlocalhost\n");
        Path log = directory.resolve("log");
        Process jvm = ChildJvm.of(
                        Starts.class,
                        List.of("-Djdk.net.hosts.file=" + hosts),
                        "shop-1",
                        "notlocalhost",
                        "localhost",
                        "a.localhost",
                        "127.0.0.1")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jvm.onExit()).succeedsWithin(Cluster.LIMIT);
        } finally {
            jvm.destroyForcibly();
        }

        assertThat(Files.readString(log))
                .contains(
                        "shop-1 with a key: shop-1 resolves to 127.0.1.1",
                        "notlocalhost with a key: notlocalhost resolves to 127.0.1.1",
                        "\nlocalhost with a key: starts",
                        "a.localhost with a key: starts",
                        "127.0.0.1 with a key: starts",
                        "shop-1 without a key: starts");
    }
}
