package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.event;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import tools.jackson.databind.json.JsonMapper;

/** Three processes of {@link BusyService}, while commands look at them, and while they are stopped. */
@Tag("long")
class ObservedProcessesTest {

    private final List<NodeProcess> services = new ArrayList<>();
    private String seed = "";

    @TempDir
    private Path logs = Path.of("");

    @BeforeEach
    void startServices() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            String[] arguments = seed.isEmpty() ? new String[] {name} : new String[] {name, seed};
            NodeProcess service = NodeProcess.start(BusyService.class, logs.resolve(name), arguments);
            services.add(service);
            seed = service.await(event("ready")).path("address").asString();
        }
        NodeProcess.sleep(Duration.ofSeconds(3));
    }

    @AfterEach
    void stopServices() {
        services.forEach(NodeProcess::close);
    }

    private NodeProcess command(String line) throws IOException {
        List<String> environment = List.of("env", "GOSSIP_SEEDS=" + seed);
        return NodeProcess.startBy(environment, logs.resolve("command"), List.of(line.split(" ")));
    }

    private static List<Long> times(NodeProcess service, String kind, long since) {
        JsonMapper json = new JsonMapper();
        return service.lines().stream()
                .map(json::readTree)
                .filter(event(kind))
                .map(line -> line.path("millis").asLong())
                .filter(millis -> millis >= since)
                .toList();
    }

    private long longestSilence(long since) {
        long longest = 0;
        for (NodeProcess service : services) {
            long last = since;
            for (long millis : times(service, "converged", since)) {
                longest = Math.max(longest, millis - last);
                last = millis;
            }
            assertThat(last).isGreaterThan(since);
        }
        return longest;
    }

    @Test
    void commandsDoNotDisturbTheMembers() throws Exception {
        long start = System.currentTimeMillis();
        NodeProcess.sleep(Duration.ofSeconds(3));
        long undisturbed = longestSilence(start);
        for (String line :
                List.of("members", "topics", "put flags k v", "get flags k", "remove flags k", "mode flags async")) {
            try (NodeProcess command = command(line)) {
                assertThat(command.awaitExit()).as(line).isZero();
            }
        }
        try (NodeProcess watch = command("watch prices --converged --json")) {
            watch.await(event("put"));
            watch.kill();
        }
        NodeProcess.sleep(Duration.ofSeconds(8));

        System.out.printf(
                "converged() was silent for %d ms, and %d ms without commands%n", longestSilence(start), undisturbed);
        for (NodeProcess service : services) {
            assertThat(times(service, "failed", start)).isEmpty();
            assertThat(times(service, "unhealthy", start)).isEmpty();
        }
    }

    /** Runs a script in which {@code "$@"} is {@code gossip}, and returns its exit status. */
    private int script(String text) throws Exception {
        List<String> shell = List.of("env", "GOSSIP_SEEDS=" + seed, "sh", "-c", "cd " + logs + " && " + text, "sh");
        try (NodeProcess script = NodeProcess.startBy(shell, logs.resolve("script"), List.of())) {
            return script.awaitExit();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void valuesPassThroughPipesUnchangedAndAFullDiskIsAFailure() throws Exception {
        Path value = Files.write(logs.resolve("in"), new byte[] {-1, 0, '\r', '\n'});

        assertThat(script("\"$@\" put flags k --value-file - < in && \"$@\" get flags k --raw > out"))
                .isZero();
        assertThat(logs.resolve("out")).hasSameBinaryContentAs(value);
        assertThat(script("\"$@\" get flags --json > /dev/full")).isOne();
        assertThat(logs.resolve("script")).content().contains("standard output is incomplete");
    }

    @Test
    void theSingletonMovesAfterSigtermAndSigkill() throws Exception {
        for (String signal : List.of("TERM", "KILL")) {
            List<NodeProcess> running = services.stream()
                    .filter(service -> service.count(event("started")) > service.count(event("stopped")))
                    .toList();
            assertThat(running).hasSize(1);
            try (NodeProcess holder = running.get(0)) {
                long sent = System.currentTimeMillis();
                holder.signal(signal);
                holder.awaitExit();
                services.remove(holder);
                long started = Flux.interval(Duration.ofMillis(50))
                        .flatMapIterable(tick -> services)
                        .flatMapIterable(service -> times(service, "started", sent))
                        .next()
                        .blockOptional(Transcript.LIMIT)
                        .orElseThrow();
                System.out.printf("the singleton ran again %d ms after SIG%s%n", started - sent, signal);
                assertThat(times(holder, "stopped", sent))
                        .hasSize(signal.equals("TERM") ? 1 : 0)
                        .allMatch(stopped -> stopped <= started);
            }
        }
    }
}
