package io.fluxgossip.benchmarks.libraries;

import io.fluxgossip.model.Detection;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A library with its settings: the defaults, or, if its name ends in "tuned", those that its documentation recommends
 * for speed. A process loads no class of another library until it starts a node of it.
 *
 * @param name the name in tables and on the command line
 * @param settings describes the state and the settings, in Markdown
 */
public record Library(String name, String settings, Starter starter) {

    /** A factory of nodes. */
    public interface Starter {

        /** Starts node {@code number}, counted from 0. Node 0 starts first and listens on {@code port}. */
        Node start(int number, int port) throws Exception;
    }

    /** Flux Gossip with its default settings. */
    public static final Library FLUX =
            new Library("flux", "defaults", (number, port) -> new FluxNode(number, port, node -> node));

    /** Flux Gossip with subscribers that run on the thread of the node, and so must never block. */
    public static final Library INLINE = new Library(
            "flux inline",
            "subscribers with `GossipNode.INLINE`",
            (number, port) -> FluxNode.withInlineSubscribers(number, port));

    /** Another build of Flux Gossip, whose processes load the {@link #baselineJar}. */
    public static final Library BASELINE = new Library("flux baseline", FLUX.settings, FLUX.starter);

    public static final List<Library> ALL = List.of(
            FLUX,
            INLINE,
            new Library(
                    "scalecube",
                    "defaults (LAN); updates are gossip messages",
                    (number, port) -> ScaleCubeNode.inLan(number, port)),
            new Library(
                    "pekko", "defaults, one LWWMap, WriteLocal", (number, port) -> new PekkoNode(number, port, false)),
            new Library(
                    "pekko tuned",
                    "16 LWWMaps, shorter intervals",
                    (number, port) -> new PekkoNode(number, port, true)),
            hazelcast("hazelcast", "defaults, members found by TCP/IP, Jet off", false),
            hazelcast("hazelcast tuned", "binary values, 31 partitions, 2 operation, 2 I/O and 2 event threads", true),
            jgroups("jgroups", "`tcp.xml`, TCPPING", false),
            jgroups("jgroups tuned", "`tcp.xml`, TCPPING, `tcp_nodelay`, at most 8 threads", true),
            new Library(
                    "redis",
                    "client-side caching with Lettuce, server on the same machine",
                    (number, port) -> new RedisNode(number, port)));

    /** The systems and settings that only the clusters with many writers, or the steps, measure. */
    private static final List<Library> FURTHER = List.of(
            new Library("flux ordered", "`ordered()`", (number, port) -> FluxNode.ordered(number, port)),
            new Library("flux key", "a cluster key, which encrypts", (number, port) -> FluxNode.withKey(number, port)),
            new Library(
                    "flux fast detection",
                    "`Detection.probing().every(ofMillis(300))`",
                    (number, port) -> new FluxNode(
                            number,
                            port,
                            node -> node.detection(Detection.probing().every(Duration.ofMillis(300))))),
            new Library("serf", "profile `lan`", (number, port) -> new SerfNode(number, port, "lan")),
            new Library("serf local", "profile `local`", (number, port) -> new SerfNode(number, port, "local")),
            new Library(
                    "scalecube local", "`defaultLocalConfig()`", (number, port) -> ScaleCubeNode.local(number, port)));

    private static Library hazelcast(String name, String settings, boolean isTuned) {
        return new Library(name, settings, (number, port) -> new HazelcastNode(number, port, isTuned));
    }

    private static Library jgroups(String name, String settings, boolean isTuned) {
        return new Library(name, settings, (number, port) -> new JGroupsNode(number, port, isTuned));
    }

    /** Returns the library with this name, or throws an {@link IllegalArgumentException}. */
    public static Library named(String name) {
        return Stream.of(ALL, FURTHER, List.of(BASELINE))
                .flatMap(List::stream)
                .filter(library -> library.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no library '" + name + "'"));
    }

    public static List<Library> allNamed(String... names) {
        return Stream.of(names).map(Library::named).toList();
    }

    /** Returns whether this is Flux Gossip, with any settings. */
    public boolean isFlux() {
        return name.startsWith("flux");
    }

    /**
     * Returns the factory of nodes with mutual TLS; empty if that is not measured. Hazelcast has it only in its paid
     * edition.
     */
    public Optional<Starter> starterWithTls() {
        return switch (name) {
            case "flux", "flux baseline" -> Optional.of(FluxNode::withTls);
            case "jgroups tuned" -> Optional.of(JGroupsNode::withTls);
            default -> Optional.empty();
        };
    }

    /** Returns the jar that the system property {@code baseline.jar} names; empty without that property. */
    public static Optional<Path> baselineJar() {
        return Optional.ofNullable(System.getProperty("baseline.jar")).map(Path::of);
    }

    public boolean isRedis() {
        return name.equals("redis");
    }

    /** Returns the version of {@code redis-server}; empty if it is not installed. */
    public static Optional<String> redisVersion() {
        return firstLineOf("redis-server", "--version").map(line -> line.replaceAll(".* v=(\\S+).*", "$1"));
    }

    /** Returns the version that {@code serf} reports; empty if it is not installed. */
    public static Optional<String> serfVersion() {
        return firstLineOf("serf", "version");
    }

    private static Optional<String> firstLineOf(String... command) {
        try (BufferedReader out = new ProcessBuilder(command).start().inputReader(StandardCharsets.UTF_8)) {
            return out.lines().findFirst();
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }

    /** Returns whether a node in another process receives the state and its changes. */
    public boolean spansProcesses() {
        return isFlux() || name.startsWith("jgroups") || name.startsWith("hazelcast");
    }

    @Override
    public String toString() {
        return name;
    }
}
