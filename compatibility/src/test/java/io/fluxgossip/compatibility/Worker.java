package io.fluxgossip.compatibility;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.util.function.Tuple2;

/**
 * A node that writes continuously, in its own JVM with one version of the library. It uses only API that the release
 * has. Arguments: name, port, milliseconds between two writes, seeds. It reads one command per line from standard
 * input.
 */
final class Worker {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    /** Key limit, above the number of keys that are written while nodes are replaced on a slow machine. */
    private static final int MAX_KEYS = 2_000_000;

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).maxKeys(MAX_KEYS);

    private Worker() {}

    public static void main(String... args) throws IOException {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        GossipNode node = RSocketGossip.cluster("upgrade")
                .name(args[0])
                .bind("127.0.0.1", Integer.parseInt(args[1]))
                .seeds(Seeds.fixed(args[3].split(",", -1)))
                .meters(meters)
                .startNow(LIMIT);
        AtomicInteger failed = new AtomicInteger();
        node.members().ofType(MemberEvent.Failed.class).subscribe(event -> failed.incrementAndGet());
        Topic<String, String> topic = node.topic(SPEC);
        topic.ready().block(LIMIT);
        System.out.println("ready");
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<@Nullable Long> written = Flux.interval(Duration.ofMillis(Long.parseLong(args[2])))
                .onBackpressureBuffer()
                .takeWhile(i -> !stopped.get())
                .concatMap(i -> topic.put(args[0] + "/" + i, "v"))
                .count()
                .toFuture();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            switch (command) {
                case "stop" -> {
                    stopped.set(true); // a write in progress completes and is counted
                    System.out.println(written.join());
                }
                case "converged" -> System.out.println(longestSilenceMillis(topic));
                case "size" -> System.out.println(topic.size());
                case "failed" -> System.out.println(failed.get());
                case "refused" ->
                    System.out.println((int) meters.get(GossipMeter.REFUSED.meterName())
                            .functionCounter()
                            .count());
                default -> {
                    node.leave().block(LIMIT);
                    System.out.println("left");
                    System.exit(0);
                }
            }
        }
        System.exit(1); // the test has exited
    }

    /** Waits for 50 converged states, each with more keys than the one before. */
    private static long longestSilenceMillis(Topic<String, String> topic) {
        return Objects.requireNonNull(topic.converged()
                .map(Snapshot::size)
                .distinctUntilChanged()
                .take(50)
                .elapsed()
                .map(Tuple2::getT1)
                .reduce(0L, Math::max)
                .block(LIMIT.multipliedBy(4)));
    }
}
