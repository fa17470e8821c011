package io.fluxgossip.rsocket;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.Address;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts and controls the process of an {@link AttackedNode}. */
final class AttackedProcess implements AutoCloseable {

    private final Path log;
    private final Process process;
    private final BufferedReader out;
    private final BufferedWriter in;
    private final Address address;

    /** @param secret a folder with {@code tls.crt}, {@code tls.key} and {@code ca.crt} */
    AttackedProcess(Path secret) throws IOException {
        log = Files.createTempFile("victim", ".log");
        process = ChildJvm.of(
                        AttackedNode.class,
                        List.of(
                                "-Xmx128m",
                                "-D" + AttackedNode.WITHOUT + "=" + System.getProperty(AttackedNode.WITHOUT, "")),
                        secret.resolve("tls.crt").toString(),
                        secret.resolve("tls.key").toString(),
                        secret.resolve("ca.crt").toString())
                .redirectError(log.toFile())
                .start();
        out = process.inputReader();
        in = process.outputWriter();
        address = Address.parse(answer());
    }

    private String answer() throws IOException {
        String line = out.readLine();
        if (line == null) {
            throw new IOException("the node has ended: " + String.join("\n", logged()));
        }
        return line;
    }

    Address address() {
        return address;
    }

    long heldBytes() throws IOException {
        in.write("\n");
        in.flush();
        return Long.parseLong(answer());
    }

    List<String> logged() throws IOException {
        return Files.readAllLines(log);
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly();
        Files.delete(log);
    }
}
