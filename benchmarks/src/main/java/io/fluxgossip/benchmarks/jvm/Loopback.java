package io.fluxgossip.benchmarks.jvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The counters of the operating system for the loopback interface. They include headers and acknowledgements of TCP.
 */
public record Loopback(long bytes, long packets) {

    private static final Path COUNTERS = Path.of("/proc/self/net/dev");

    /** Reads the counters. Returns null if the system does not provide them. */
    public static @Nullable Loopback now() {
        try {
            return Files.readAllLines(COUNTERS).stream()
                    .map(String::strip)
                    .filter(line -> line.startsWith("lo:"))
                    .map(line -> line.substring(3).strip().split("\\s+"))
                    .map(fields -> new Loopback(Long.parseLong(fields[0]), Long.parseLong(fields[1])))
                    .findFirst()
                    .orElse(null);
        } catch (IOException none) {
            return null;
        }
    }

    /** Returns the traffic since an earlier reading. */
    public Loopback since(Loopback before) {
        return new Loopback(bytes - before.bytes, packets - before.packets);
    }
}
