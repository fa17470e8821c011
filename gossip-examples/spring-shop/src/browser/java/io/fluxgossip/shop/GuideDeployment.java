package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.Guide;
import io.fluxgossip.fixtures.Manual;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Two instances of the manual's shop and its nginx, made from the pages and the example files. Only the ports are
 * replaced.
 */
final class GuideDeployment implements AutoCloseable {

    private static final String PASSWORD = "for-this-test";
    private static final String NGINX = "nginx";

    /** The libraries of this module, without its own classes and settings. */
    private static final String LIBRARIES = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.isEmpty()
                    && !Path.of(entry).startsWith(Path.of("target").toAbsolutePath()))
            .collect(Collectors.joining(File.pathSeparator));

    private final Path folder;
    private final Map<String, String> ports = new HashMap<>();
    private final Map<String, Process> processes = new HashMap<>();
    private final HttpClient client = HttpClient.newHttpClient();

    GuideDeployment(Path folder) throws IOException {
        this.folder = folder;
        Stream.of("7400", "7401", "8080", "8081", "8443")
                .forEach(port -> ports.put(port, String.valueOf(FreePorts.next())));
        String shop = Guide.CURRENT.example("shop");
        Files.writeString(
                folder.resolve("application.yaml"),
                withOwnPorts(Manual.blocks(shop, "yaml").get(0)));
        Files.write(folder.resolve("application.properties"), Manual.blocks(Manual.page("production"), "properties"));
        List<String> sources = new ArrayList<>(Manual.blocks(shop, "java"));
        for (String recipe : List.of("Presence", "Chat")) {
            sources.add(Manual.example("recipes/" + recipe + ".java"));
        }
        compile(sources);
    }

    String withOwnPorts(String text) {
        return Pattern.compile(String.join("|", ports.keySet()))
                .matcher(text)
                .replaceAll(port -> ports.getOrDefault(port.group(), ""));
    }

    /** Adds or replaces classes, for the instances that start later. The first line of a source names its file. */
    void compile(List<String> sources) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-parameters", "-proc:none", "-cp", LIBRARIES, "-d", folder.toString()));
        for (String source : sources) {
            Path file = folder.resolve(source.substring("// ".length(), source.indexOf('\n')));
            Files.createDirectories(file.getParent());
            arguments.add(Files.writeString(file, source).toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    int webPort(int instance) {
        return Integer.parseInt(withOwnPorts("808" + instance));
    }

    /** Returns the host and the port of nginx. */
    String address() {
        return withOwnPorts("127.0.0.1:8443");
    }

    /** Starts instance 0 or 1, and waits until it is ready. */
    void start(int instance) throws IOException {
        start(instance, "/actuator/health/readiness");
    }

    /** Starts instance 0 or 1, and waits until a path answers with status 200. */
    void start(int instance, String path) throws IOException {
        launch(instance, Map.of(), "--fluxgossip.bind=127.0.0.1:740" + instance);
        awaitStatus("http://127.0.0.1:808" + instance + path, 200);
    }

    /** Starts instance 0 or 1 without waiting for it. */
    void launch(int instance, Map<String, String> environment, String argument) throws IOException {
        ProcessBuilder java = ChildJvm.of(
                folder + File.pathSeparator + LIBRARIES,
                "shop.ShopApplication",
                ShopProcess.OPTIONS,
                "--server.address=127.0.0.1",
                withOwnPorts("--server.port=808" + instance),
                withOwnPorts(argument));
        environment.forEach((name, value) -> java.environment().put(name, withOwnPorts(value)));
        run("shop-" + instance, java);
    }

    /** Runs a command that must succeed, and returns its output. */
    String shell(String command) throws IOException {
        Process shell = run(
                "shell",
                new ProcessBuilder("sh", "-c", "export no_proxy='*'; exec > out 2>&1; " + withOwnPorts(command)));
        Await.until(command + " has ended", RunningShop.LIMIT, () -> !shell.isAlive());
        String output = Files.readString(folder.resolve("out")).strip();
        assertThat(shell.exitValue()).as("%s: %s", command, output).isZero();
        return output;
    }

    void awaitStatus(String url, int status) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(withOwnPorts(url)))
                .timeout(RunningShop.LIMIT)
                .build();
        Await.until(
                () -> url + " answers with " + status + "\n" + logs(),
                RunningShop.LIMIT.multipliedBy(2),
                () -> client.sendAsync(request, BodyHandlers.discarding())
                        .handle((response, refused) -> response != null && response.statusCode() == status)
                        .join());
    }

    void startNginx(Path program) throws IOException, GeneralSecurityException {
        writeCertificate();
        String block = Manual.example("platforms/nginx.conf").replace("listen ", "listen 127.0.0.1:");
        Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                access_log off;
                client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                %s}
                """.formatted(withOwnPorts(block)));
        run(NGINX, new ProcessBuilder(program.toString(), "-p", folder + "/", "-c", "nginx.conf", "-e", "stderr"));
        awaitStatus("http://127.0.0.1:8443", 400); // nginx refuses a request without TLS
    }

    private void writeCertificate() throws IOException, GeneralSecurityException {
        List<String> keytool =
                new ArrayList<>(List.of(ChildJvm.JAVA.resolveSibling("keytool").toString()));
        keytool.addAll(List.of("-genkeypair", "-alias", "shop", "-keyalg", "RSA", "-dname", "CN=shop"));
        keytool.addAll(List.of("-keystore", "shop.p12", "-storepass", PASSWORD));
        Process generating = run("keytool", new ProcessBuilder(keytool));
        Await.until("keytool has ended", () -> !generating.isAlive());

        KeyStore keys = KeyStore.getInstance(folder.resolve("shop.p12").toFile(), PASSWORD.toCharArray());
        writePem("shop.crt", "CERTIFICATE", keys.getCertificate("shop").getEncoded());
        writePem(
                "shop.key",
                "PRIVATE KEY",
                keys.getKey("shop", PASSWORD.toCharArray()).getEncoded());
    }

    private void writePem(String file, String label, byte[] content) throws IOException {
        String encoded = Base64.getMimeEncoder().encodeToString(content);
        Files.write(
                folder.resolve(file), List.of("-----BEGIN " + label + "-----", encoded, "-----END " + label + "-----"));
    }

    private Process run(String name, ProcessBuilder command) throws IOException {
        Process process = command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("all.log").toFile()))
                .start();
        processes.put(name, process);
        return process;
    }

    String logs() throws IOException {
        return Files.readString(folder.resolve("all.log"));
    }

    void terminate(int instance) {
        Process process = Objects.requireNonNull(processes.get("shop-" + instance));
        process.destroy();
        Await.until("instance " + instance + " has ended", () -> !process.isAlive());
    }

    void kill(int instance) {
        Objects.requireNonNull(processes.get("shop-" + instance))
                .destroyForcibly()
                .onExit()
                .join();
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
