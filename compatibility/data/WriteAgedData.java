import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Writes the store file aged.mv, with the records that a node appends only as time passes: see README.md. Argument: the
 * directory. It takes about a minute.
 */
class WriteAgedData {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Longer than the 30 s after which a writer deletes a cell that another one has replaced. */
    private static final Duration UNTIL_CLEANUP = Duration.ofSeconds(45);

    /** Longer than any version waits until it appends a heartbeat to an idle topic. */
    private static final Duration IDLE = Duration.ofHours(7);

    /** Time for a step that a node takes within a second or two. */
    private static final Duration STEP = Duration.ofSeconds(8);

    /** A clock that is behind by {@link #IDLE} until it is set forward. */
    private static final class LateClock implements Scheduler {
        private final Scheduler real = Schedulers.parallel();
        private volatile Duration lag = IDLE;

        @Override
        public long now(TimeUnit unit) {
            return real.now(unit) - unit.convert(lag);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return real.schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return real.schedule(task, delay, unit);
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
            return real.schedulePeriodically(task, delay, period, unit);
        }

        @Override
        public Worker createWorker() {
            return real.createWorker();
        }
    }

    public static void main(String... args) {
        LateClock clock = new LateClock();
        GossipNode aged = RSocketGossip.cluster("released")
                .name("aged")
                .node(spec -> spec.timers(clock).storage(MvStorage.in(Path.of(args[0]))))
                .startNow(LIMIT);
        GossipNode departing = RSocketGossip.cluster("released")
                .name("departing")
                .seeds(Seeds.fixed(aged.address().toString()))
                .node(spec -> spec.timers(clock).storage(MvStorage.in(Path.of(args[0], "departing"))))
                .startNow(LIMIT);
        write(departing, "replaced", 5);
        write(aged, "replaced too", 1);
        pause(STEP);
        write(aged, "kept", 1);
        pause(UNTIL_CLEANUP);
        departing.leave().block(LIMIT);
        pause(STEP);
        clock.lag = Duration.ZERO;
        pause(STEP);
        aged.dispose();
        aged.onDispose().block(LIMIT);
        System.exit(0);
    }

    private static void pause(Duration time) {
        Mono.delay(time).block();
    }

    private static void write(GossipNode node, String cart, long count) {
        SiblingsTopic<String, String> carts =
                node.topic(TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()).durable());
        carts.put("cart", cart).block(LIMIT);
        SetTopic<String, String> tags =
                node.topic(TopicSpec.set("tags", Codec.utf8(), Codec.utf8()).durable());
        tags.add("shop", "added by both").block(LIMIT);
        CounterTopic<String> hits = node.topic(TopicSpec.counter("hits", Codec.utf8()).durable());
        hits.add("page", count).block(LIMIT);
    }
}
