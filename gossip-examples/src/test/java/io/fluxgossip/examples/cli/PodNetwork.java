package io.fluxgossip.examples.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Where pods run: each has an address, and a name has the addresses of many. */
interface PodNetwork extends AutoCloseable {

    /** The address of the n-th pod, from 1 to 200. */
    String address(int pod);

    /** What it binds to. */
    String bind(int pod);

    /** Makes a place for a pod, and tells the command that runs another one there. */
    List<String> runner(int pod) throws IOException;

    /** What the JVM of a pod has to be told. */
    List<String> options();

    /** From now on the name has these addresses and no others. */
    void publish(List<String> addresses) throws IOException;

    @Override
    void close() throws IOException;

    /** Network namespaces for root with {@code -Dgossip.namespaces=true}, and loopback addresses elsewhere. */
    static PodNetwork open(Path directory, String name) throws IOException {
        return Namespaces.areThere() ? new Namespaces(name) : new Loopback(directory.resolve("hosts"), name);
    }

    /** A loopback address for each, and a file of names instead of DNS. */
    record Loopback(Path hosts, String name) implements PodNetwork {

        @Override
        public String address(int pod) {
            return "127.0.1." + pod;
        }

        @Override
        public String bind(int pod) {
            return address(pod);
        }

        @Override
        public List<String> runner(int pod) {
            return List.of();
        }

        @Override
        public List<String> options() {
            return List.of("-Djdk.net.hosts.file=" + hosts);
        }

        @Override
        public void publish(List<String> addresses) throws IOException {
            Files.writeString(
                    hosts,
                    addresses.stream()
                            .map(address -> address + " " + name + "\n")
                            .collect(Collectors.joining()));
        }

        @Override
        public void close() {}
    }
}
