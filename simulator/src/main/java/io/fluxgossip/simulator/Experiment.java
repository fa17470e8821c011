package io.fluxgossip.simulator;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import io.fluxgossip.protocol.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Measures how long an update takes to reach all nodes and what it costs, over several runs with different seeds.
 *
 * <p>The update is written at time 0. With aligned timers, all nodes act at multiples of the interval.
 *
 * @param topic the topic, whose mode decides how updates travel
 * @param repair whether sync mode repairs with exchanges, announcements and requests; async mode always does
 * @param announceAfter time without a push after which the end of a history is announced
 * @param interval time between exchanges or rumor rounds, which {@link Convergence} counts as one round
 */
public record Experiment(
        TopicConfig topic, boolean repair, Duration announceAfter, Duration interval, World world, Load load) {

    /** The repair interval that disables repair in sync mode for the length of a run. */
    private static final Duration NEVER = Duration.ofDays(1);

    public Experiment {
        Objects.requireNonNull(topic, "topic");
        Checks.notNegative("announceAfter", announceAfter);
        Checks.positive("interval", interval);
        if (load.informed() > world.live()) {
            throw new IllegalArgumentException(
                    "informed must be at most the " + world.live() + " nodes that answer, was " + load.informed());
        }
        if (load.warmUp() > 0 && isEndless(topic, repair)) {
            throw new IllegalArgumentException(
                    "warmUp needs a strategy that stops sending; this one never does. warmUp was " + load.warmUp());
        }
    }

    /**
     * The cluster and its network.
     *
     * @param nodes number of nodes including the failed ones, 1 or more
     * @param latencyFrom lower bound of the uniformly distributed one-way latency
     * @param latencyTo upper bound of that latency
     * @param loss probability that a message is lost, 0 to less than 1
     * @param failed share of nodes that never answer and whose failure is not detected, 0 to less than 1
     */
    public record World(
            int nodes, Timing timers, Duration latencyFrom, Duration latencyTo, double loss, double failed) {

        public World {
            Checks.atLeastOne("nodes", nodes);
            Objects.requireNonNull(timers, "timers");
            Checks.share("loss", loss);
            Checks.share("failed", failed);
            if (latencyFrom.isNegative() || latencyTo.compareTo(latencyFrom) < 0) {
                throw new IllegalArgumentException(
                        "latency must be 0 or more, was " + latencyFrom + " to " + latencyTo);
            }
        }

        /** Names of all nodes, in ascending order. */
        private List<String> names() {
            return IntStream.range(0, nodes)
                    .mapToObj(index -> String.format("n%06d", index))
                    .toList();
        }

        /** Returns the number of responsive nodes, which is at least 1. */
        public int live() {
            return Math.max(1, nodes - (int) Math.round(failed * nodes));
        }
    }

    /**
     * The writes of a run.
     *
     * @param informed number of nodes that hold the updates at the start, 1 or more
     * @param source the node that writes the first update
     * @param keys number of keys that are written in turn, 1 or more; at least {@code updates} unless {@code every} is
     *     0
     * @param updates number of updates, 1 or more; the source writes the first, and random nodes write the others
     * @param every time between two updates; 0 writes all of them at the start
     * @param warmUp number of updates that the source writes before the measurement, so that a push tree can form; each
     *     is written when the traffic of the previous one has ended
     */
    public record Load(int informed, Source source, int keys, int updates, Duration every, int warmUp) {

        /** One update. */
        public static final Load ONE = new Load(1, Source.RANDOM, 1, 1, Duration.ZERO, 0);

        public Load {
            Objects.requireNonNull(source, "source");
            Checks.atLeastOne("informed", informed);
            Checks.atLeastOne("keys", keys);
            Checks.atLeastOne("updates", updates);
            Checks.notNegative("every", every);
            if (warmUp < 0) {
                throw new IllegalArgumentException("warmUp must be 0 or more, was " + warmUp);
            }
            if (warmUp > 0 && informed > 1) {
                throw new IllegalArgumentException("informed must be 1 after a warmUp, was " + informed);
            }
            if (!every.isZero() && keys < updates) {
                throw new IllegalArgumentException(
                        "updates that come one after the other must have a key each, so keys must be " + updates
                                + " or more, was " + keys);
            }
        }

        /** Returns the number of keys whose newest entry must reach all nodes. */
        int distinct() {
            return Math.min(keys, updates);
        }
    }

    /** The node that writes the first update. */
    public enum Source {
        /** A random node. */
        RANDOM,
        /** The first node in the first run, the second node in the second run, and so on. */
        EACH
    }

    /** Returns the configuration that the nodes open, with repair disabled if the experiment has none. */
    TopicConfig topicAsRun() {
        return !repair && topic.mode() instanceof Mode.Sync sync ? topic.withMode(sync.repairEvery(NEVER)) : topic;
    }

    /** Returns whether updates are sent forever, by rumors without a stop rule or by exchanges of the full state. */
    boolean isEndless() {
        return isEndless(topic, repair);
    }

    private static boolean isEndless(TopicConfig topic, boolean repair) {
        boolean isRumorEndless = topic.mode().pushes()
                && topic.dissemination() instanceof Dissemination.Rumor rumor
                && rumor.stop() instanceof Dissemination.Stop.Never;
        return isRumorEndless || (hasRepair(topic, repair) && topic.reconciliation() == Reconciliation.fullState());
    }

    /** Whether all exchanges of a round happen at the same moment, as in models. */
    boolean readsStateAtStartOfRound() {
        return !topic.mode().pushes() && world.timers() == Timing.ALIGNED;
    }

    /** Returns whether a node that missed the pushes can still receive the update by repair. */
    boolean hasRepair() {
        return hasRepair(topic, repair);
    }

    private static boolean hasRepair(TopicConfig topic, boolean repair) {
        return repair || !topic.mode().pushes();
    }

    /**
     * Runs the experiment.
     *
     * @param runs number of runs, 1 or more
     * @param seed the seed from which the seeds of all runs are derived
     * @param workers number of threads, which does not affect the result
     * @param size returns the size of a message in bytes
     * @param progress receives the number of completed runs, on any thread
     * @throws CancellationException if the calling thread is interrupted; all runs end after their current event
     */
    public Convergence run(int runs, long seed, int workers, ToIntFunction<Message> size, IntConsumer progress) {
        return run(ExchangeRules.PLAIN, runs, seed, workers, size, progress);
    }

    /** Runs the experiment with exchanges that follow the rules of a model. */
    public Convergence run(
            ExchangeRules exchanges,
            int runs,
            long seed,
            int workers,
            ToIntFunction<Message> size,
            IntConsumer progress) {
        Checks.atLeastOne("runs", runs);
        Checks.atLeastOne("workers", workers);
        ExecutorService threads = Executors.newFixedThreadPool(workers);
        try {
            Progress done = new Progress(progress);
            List<String> names = world.names();
            List<Future<TrialFigures>> running = new ArrayList<>();
            for (int run = 0; run < runs; run++) {
                int number = run;
                running.add(threads.submit(() -> done.count(run(names, exchanges, number, seed, size))));
            }
            List<TrialFigures> figures = new ArrayList<>();
            for (Future<TrialFigures> run : running) {
                figures.add(run.get());
            }
            return new Convergence(interval, load.updates(), world.live() - 1, figures);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the experiment was interrupted");
        } catch (ExecutionException failed) {
            throw new CompletionException(failed.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Performs one run. The trial is created only when the run starts: a trial that waited in the queue would be
     * promoted to the old generation, and would keep everything that it references from being collected early.
     */
    private TrialFigures run(
            List<String> names, ExchangeRules exchanges, int number, long seed, ToIntFunction<Message> size) {
        return new Trial(this, exchanges, names, Hashing.mix(seed ^ Hashing.mix(number)), number, size).run();
    }

    private static final class Progress {
        private final IntConsumer listener;
        private int done;

        Progress(IntConsumer listener) {
            this.listener = listener;
        }

        synchronized <T> T count(T result) {
            listener.accept(++done);
            return result;
        }
    }
}
