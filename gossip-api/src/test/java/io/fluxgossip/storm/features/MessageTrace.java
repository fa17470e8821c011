package io.fluxgossip.storm.features;

import io.fluxgossip.model.internal.Names;
import io.fluxgossip.protocol.message.Message;
import java.io.BufferedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Prints what the nodes send in runs of the storm of all features, so that {@code .ci/same} can compare two builds.
 * With one argument it prints a hash for each run, and with the name of a run as the second one each message of that
 * run. The first argument names a class that encodes messages, since this module does not know the wire format.
 *
 * <p>With {@code -Dstorm.members=40} the runs are a few large clusters instead.
 */
public final class MessageTrace {

    private static final int MIXED_SEEDS = 110;
    private static final int THIN_LINE_SEEDS = 30;
    private static final int WORK_SEEDS = 10;
    private static final int LARGE_SEEDS = 3;

    private record Run(String name, Plan plan) {}

    /** Receives a message with its bytes, and its time in microseconds, sender and receiver as one text. */
    private interface Listener {
        void sent(String route, Message message, byte[] bytes);
    }

    private final Function<Message, byte[]> encoder;

    private MessageTrace(Function<Message, byte[]> encoder) {
        this.encoder = encoder;
    }

    @SuppressWarnings("unchecked") // the caller names a class of that type
    public static void main(String[] args) throws ReflectiveOperationException {
        MessageTrace trace = new MessageTrace((Function<Message, byte[]>) Class.forName(args[0])
                .asSubclass(Function.class)
                .getConstructor()
                .newInstance());
        if (args.length == 1) {
            runs().parallelStream().map(trace::summaryOf).forEachOrdered(System.out::println);
        } else {
            runs().stream().filter(run -> run.name.equals(args[1])).forEach(trace::printMessages);
        }
    }

    private static List<Run> runs() {
        if (Plan.LARGE_MEMBERS > 0) {
            return runs("large", 3_001, 1_000, Set.of(Feature.LARGE_CLUSTER))
                    .filter(run -> run.plan.members() == Plan.LARGE_MEMBERS)
                    .limit(LARGE_SEEDS)
                    .toList();
        }
        return Stream.of(
                        runs("mixed", 1, MIXED_SEEDS, Set.of()),
                        runs("thin-lines", 1_001, THIN_LINE_SEEDS, Set.of(Feature.THIN_LINES)),
                        runs("work", 2_001, WORK_SEEDS, Set.of(Feature.SHARDS, Feature.SINGLETON)))
                .flatMap(Function.identity())
                .toList();
    }

    private static Stream<Run> runs(String kind, long first, int count, Set<Feature> on) {
        return LongStream.range(first, first + count)
                .mapToObj(seed -> new Run(kind + "-" + seed, Plan.of(seed, on, Set.of())));
    }

    private int trace(Run run, Listener listener) {
        World world = new World(run.plan, line -> {});
        world.cluster.hooks().onMessage((from, to, message) -> {
            String route = world.cluster.time().toNanos() / 1_000 + " " + from + " > " + to;
            listener.sent(route, message, encoder.apply(message));
        });
        // Most of the time of a large cluster is spent after the faults.
        return FeatureStorm.run(world, Plan.LARGE_MEMBERS > 0 ? FeatureStorm.Phase.FAULTS : FeatureStorm.Phase.IDLE)
                .size();
    }

    private String summaryOf(Run run) {
        CRC32C hash = new CRC32C();
        LongAdder messages = new LongAdder();
        int violations = trace(run, (route, message, bytes) -> {
            messages.increment();
            hash.update(route.getBytes(StandardCharsets.UTF_8));
            hash.update(bytes);
        });
        return "%s %d messages, hash %08x, %d violations"
                .formatted(run.name, messages.sum(), hash.getValue(), violations);
    }

    /** Prints the route and the hash of each message, and after a tab its text, which may differ between builds. */
    private void printMessages(Run run) {
        PrintStream out = new PrintStream(new BufferedOutputStream(System.out), false, StandardCharsets.UTF_8);
        trace(run, (route, message, bytes) -> {
            CRC32C hash = new CRC32C();
            hash.update(bytes);
            String text = Names.onOneLine(message.toString());
            out.printf("%s, %d bytes, hash %08x\t%.600s%n", route, bytes.length, hash.getValue(), text);
        });
        out.flush();
    }
}
