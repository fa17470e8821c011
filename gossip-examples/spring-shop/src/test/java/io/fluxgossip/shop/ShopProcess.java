package io.fluxgossip.shop;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An instance of the shop in a process of its own, which the other instances reach through a {@link Cable}. */
final class ShopProcess implements AutoCloseable {

    static final List<String> OPTIONS = List.of("-Xmx200m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    final String name;
    final Cable cable;
    private final int webPort = FreePorts.next();
    private final Process process;

    /**
     * Starts the process with the settings in the folder. Only its addresses are replaced.
     *
     * @param seed null if no other instance is running
     */
    ShopProcess(Class<?> main, String name, Path folder, @Nullable ShopProcess seed) throws IOException {
        this(ChildJvm.of(main, OPTIONS), name, folder, seed);
    }

    /** @param builder starts the shop; the settings are added to its arguments */
    ShopProcess(ProcessBuilder builder, String name, Path folder, @Nullable ShopProcess seed) throws IOException {
        int gossipPort = FreePorts.next();
        this.name = name;
        this.cable = new Cable(gossipPort);
        Collections.addAll(
                builder.command(),
                "--spring.config.additional-location=" + folder.resolve("production.yaml"),
                "--shop.database=" + folder.resolve("database"),
                "--server.address=127.0.0.1",
                "--server.port=" + webPort,
                "--fluxgossip.bind=127.0.0.1:" + gossipPort,
                "--fluxgossip.advertise=127.0.0.1:" + cable.port(),
                "--fluxgossip.seeds=127.0.0.1:" + (seed == null ? cable : seed.cable).port());
        builder.environment().putAll(Map.of("HOSTNAME", name, "GOSSIP_KEY", "a key for this test only"));
        process = builder.redirectErrorStream(true)
                .redirectOutput(folder.resolve(name + ".log").toFile())
                .start();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webPort + path))
                .timeout(RunningShop.LIMIT);
    }

    private static <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
        return CLIENT.sendAsync(request.build(), body).join();
    }

    String get(String path) {
        return send(request(path), BodyHandlers.ofString()).body();
    }

    /** Returns whether the request has succeeded. */
    boolean put(String path, String body) {
        return send(request(path).PUT(HttpRequest.BodyPublishers.ofString(body)), BodyHandlers.discarding())
                        .statusCode()
                == 200;
    }

    /** Returns the first event of the page, which has the flags. */
    String view() {
        try (Stream<String> lines =
                send(request("/shop"), BodyHandlers.ofLines()).body()) {
            return lines.findFirst().orElseThrow();
        }
    }

    /** Returns the status of the readiness probe; 0 while the web server does not listen. */
    int readiness() {
        return CLIENT.sendAsync(request("/actuator/health/readiness").build(), BodyHandlers.discarding())
                .handle((response, refused) -> response == null ? 0 : response.statusCode())
                .join();
    }

    void terminate() {
        process.destroy();
        process.onExit().join();
    }

    /** Kills the process. Its address refuses connections afterwards. */
    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        cable.close();
    }
}
