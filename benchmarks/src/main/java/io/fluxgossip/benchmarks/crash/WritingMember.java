package io.fluxgossip.benchmarks.crash;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import reactor.core.publisher.Flux;

/**
 * A process of a {@link CrashTrial}: a member that holds a large topic, and overwrites some of its keys all the time.
 * It answers each command on its standard input with one line, and ends with that input.
 */
final class WritingMember {

    /** Begins each answer, since the log shares the standard output. */
    static final String ANSWER = "answer ";

    /** Asks for the nanoseconds of the longest {@code put} since the last such command. */
    static final String LONGEST_PUT = "put";

    /** Asks for the most live heap, in bytes, within the number of milliseconds that follows. */
    static final String PEAK_HEAP = "heap ";

    private static final int BUSY_KEYS = 100;
    private static final Duration WRITE_PAUSE = Duration.ofMillis(20);
    private static final Duration COLLECTION_PAUSE = Duration.ofMillis(100);
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private WritingMember() {}

    /** The arguments are the number of this member, the port of member 0, and the number of keys. */
    public static void main(String[] arguments) throws IOException {
        int number = Integer.parseInt(arguments[0]);
        int firstPort = Integer.parseInt(arguments[1]);
        int keys = Integer.parseInt(arguments[2]);
        GossipNode node = RSocketGossip.cluster("crash")
                .name("n" + number)
                .bind("127.0.0.1", number == 0 ? firstPort : 0)
                .seeds(number == 0 ? Seeds.none() : Seeds.fixed("127.0.0.1:" + firstPort))
                .startNow(START_LIMIT);
        Topic<String, String> topic = node.topic(TopicSpec.of("prices", Codec.utf8(), Codec.utf8())
                .maxKeys(keys)
                .mode(Mode.async(Duration.ofSeconds(1))));
        topic.ready().block(START_LIMIT);
        if (number == 0) {
            topic.putAll(Flux.range(0, keys).map(key -> Map.entry("item-" + key, "12.50")))
                    .block(START_LIMIT);
        }
        System.gc(); // Otherwise the first collection of the quiet time would copy the new entries.
        AtomicLong longestPut = new AtomicLong();
        Thread writer = new Thread(() -> keepWriting(topic, new Random(number), longestPut));
        writer.setDaemon(true);
        writer.start();
        System.out.println(ANSWER + topic.size());

        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            long answer = command.equals(LONGEST_PUT)
                    ? longestPut.getAndSet(0)
                    : peakHeapWithin(Duration.ofMillis(Long.parseLong(command.substring(PEAK_HEAP.length()))));
            System.out.println(ANSWER + answer);
        }
        node.dispose();
    }

    private static void keepWriting(Topic<String, String> topic, Random random, AtomicLong longestPut) {
        for (long write = 0; !Thread.currentThread().isInterrupted(); write++) {
            long start = System.nanoTime();
            topic.put("item-" + random.nextInt(BUSY_KEYS), Long.toString(write)).block(START_LIMIT);
            longestPut.accumulateAndGet(System.nanoTime() - start, Math::max);
            LockSupport.parkNanos(WRITE_PAUSE.toNanos());
        }
    }

    private static long peakHeapWithin(Duration time) {
        long peak = 0;
        for (long start = System.nanoTime(); System.nanoTime() - start < time.toNanos(); ) {
            System.gc();
            peak = Math.max(
                    peak,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
            LockSupport.parkNanos(COLLECTION_PAUSE.toNanos());
        }
        return peak;
    }
}
