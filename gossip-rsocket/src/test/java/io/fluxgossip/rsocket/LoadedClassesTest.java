package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.netty.tcp.TcpClient;

/** A start spends most of its time loading classes, so a node must not load large parts that it does not use. */
@Tag("slow")
class LoadedClassesTest {

    /** Connects two nodes, and exits. */
    static final class TwoNodes {
        public static void main(String[] args) {
            try (Cluster cluster = new Cluster()) {
                cluster.start("a");
                cluster.start("b").ready().block(Cluster.LIMIT);
            }
        }

        private TwoNodes() {}
    }

    @Test
    void connectingDoesNotLoadTheDnsClientOfNetty(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("classes.txt");
        ProcessBuilder command = ChildJvm.of(TwoNodes.class, List.of("-verbose:class"));
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readAllLines(log))
                .anyMatch(line -> line.contains(TcpClient.class.getName()))
                .noneMatch(line -> line.contains(DnsNameResolverBuilder.class.getName()));
    }
}
