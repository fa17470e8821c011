package io.fluxgossip.benchmarks.commands;

import com.sun.management.OperatingSystemMXBean;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.tables.NumberText;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A section of the generated part of the benchmark page. Each can be rewritten without the others. */
public enum Section {
    PROCESSES("From a write to the last subscriber", "JGroups,Hazelcast"),
    SUSTAINED("Events under sustained load", "JGroups"),
    SITUATIONS("Stalls, joins, reads and confirmations", "JGroups,Hazelcast"),
    CRASH("A crash among members with a large topic", "Flux Gossip"),
    CLUSTER16("A cluster of 16 writers", "ScaleCube,Pekko,JGroups"),
    CLUSTER64("A cluster of 64 writers", "ScaleCube,Pekko,JGroups"),
    BURSTS("Bursts", "RSocket,Reactor BOM,Netty"),
    TRAFFIC("Traffic", "JGroups,Hazelcast,Pekko,ScaleCube"),
    MEMORY("Memory and disk", "Flux Gossip");

    private final String heading;

    /** Keys in {@code versions.properties}, separated by commas. */
    private final String libraries;

    Section(String title, String libraries) {
        this.heading = "## " + title + "\n";
        this.libraries = libraries;
    }

    /** Returns the heading, the tables, and a line with the command's arguments, the machine and the versions. */
    public String text(String arguments, String tables) throws IOException {
        Properties versions = new Properties();
        try (InputStream in = Objects.requireNonNull(Section.class.getResourceAsStream("versions.properties"))) {
            versions.load(in);
        }
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        boolean countsBytes = this == TRAFFIC || this == CLUSTER16 || this == CLUSTER64;
        String machine = Runtime.getRuntime().availableProcessors() + " cores, "
                + processor().map(name -> name + ", ").orElse("") + NumberText.number(memory / 1e9) + " GB, "
                + System.getProperty("os.name") + " " + System.getProperty("os.arch") + ", Java "
                + System.getProperty("java.version")
                + (countsBytes && !Jvm.ISOLATES_NETWORK ? ", shared loopback interface" : "");
        String software = Stream.of(libraries.split(",", -1))
                .map(name -> name + " " + versions.getProperty(name))
                .collect(Collectors.joining(", "));
        if (tables.contains("`redis`")) {
            software += ", Redis " + Library.redisVersion().orElse("(unknown)") + ", Lettuce "
                    + versions.getProperty("Lettuce");
        }
        if (tables.contains("`serf`")) {
            software += ", Serf " + Library.serfVersion().orElse("(unknown)");
        }
        return heading + "\n" + tables + "\n`java -jar benchmarks/target/benchmarks.jar " + arguments + "` on "
                + machine + "; " + software + ".\n";
    }

    /** Replaces this section in the generated part of a page. Keeps the other sections, and drops any other text. */
    public String replaceIn(String generated, String text) {
        StringJoiner sections = new StringJoiner("\n");
        for (Section section : values()) {
            Stream.of(section == this ? new String[] {text} : generated.split("(?m)^(?=## )", -1))
                    .filter(part -> part.startsWith(section.heading))
                    .forEach(part -> sections.add(part.strip() + "\n"));
        }
        return sections.toString();
    }

    /** Returns the name of the processor; empty if the system does not report it as Linux does. */
    private static Optional<String> processor() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst();
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}
