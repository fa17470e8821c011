package io.fluxgossip.node.shard;

import io.fluxgossip.codec.SameContent;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.protocol.context.RecentMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Keeps one {@link Job} for each row that belongs to a candidate. Only the task of that candidate uses it. */
final class Jobs<K, V> {

    /** Number of rows without a job whose last runs are remembered. */
    private static final int MAX_RESTART_HISTORIES = 4_096;

    private final Job.Shared<K, V> shared;
    private final Coordination coordination;
    private final ToLongFunction<K> hashOfKey;
    private final Function<Set<String>, Mono<Void>> catchUp;

    private final Map<K, Job<K, V>> jobs = new HashMap<>();
    private final Map<K, RestartHistory> restartsByKey = new RecentMap<>(MAX_RESTART_HISTORIES);

    /** The jobs that were running when their rows ceased to belong to this candidate. */
    private final Set<Job<K, V>> moving = new LinkedHashSet<>();

    /** The rows that belong to this candidate, but may not be started yet. */
    private final Set<K> blocked = new LinkedHashSet<>();

    /** The keys whose jobs have ended since the last update. Any thread adds them. */
    final Queue<K> endedKeys = new ConcurrentLinkedQueue<>();

    private Rows<K, V> rows = Rows.empty();
    private @Nullable Assignment assignment;
    private int round;

    /** Completes when this node holds the writes of all predecessors so far. */
    private Mono<Void> caughtUp = Mono.empty();

    /** @param catchUp begins to fetch the writes of some members, and returns the signal of its end */
    Jobs(
            Job.Shared<K, V> shared,
            Coordination coordination,
            ToLongFunction<K> hashOfKey,
            Function<Set<String>, Mono<Void>> catchUp) {
        this.shared = shared;
        this.coordination = coordination;
        this.hashOfKey = hashOfKey;
        this.catchUp = catchUp;
    }

    /**
     * Stops and starts jobs according to the newest rows and assignment, and after jobs have ended.
     */
    void update(Rows<K, V> newest) {
        Set<K> affected = new LinkedHashSet<>();
        Stream.generate(endedKeys::poll).takeWhile(Objects::nonNull).forEach(affected::add);
        newest.forEachChangeSince(rows, (key, before, after) -> affected.add(key));
        rows = newest;
        if (round != coordination.round()) {
            round = coordination.round();
            jobs.values().forEach(Job::stop);
            affected.addAll(jobs.keySet());
        }
        if (!coordination.assignment().equals(assignment)) {
            assignment = coordination.assignment();
            affected.addAll(rows.keySet());
            affected.addAll(jobs.keySet());
        } else if (coordination.mayStart()) {
            affected.addAll(blocked);
        }
        affected.forEach(this::reconcile);
    }

    /** Stops the job of a key if its row has moved or changed, and starts one if none is left and one is due. */
    private void reconcile(K key) {
        Job<K, V> job = jobs.get(key);
        V value = rows.get(key);
        long hash = job == null ? hashOfKey.applyAsLong(key) : job.hash;
        boolean isOwn = coordination.isOwn(hash);
        boolean isSameRow = job != null && value != null && SameContent.test(job.value, value);
        blocked.remove(key);
        if (job != null && !job.hasEnded()) {
            if (!isOwn || !isSameRow) {
                job.stop();
            }
            if (isOwn) {
                moving.remove(job);
            } else {
                moving.add(job);
            }
        } else if (job == null || !isOwn || !isSameRow || !job.isFinished()) {
            jobs.remove(key);
            RestartHistory last = job == null
                    ? Objects.requireNonNullElse(restartsByKey.remove(key), RestartHistory.NONE)
                    : job.restarts();
            RestartHistory restarts = job == null || isSameRow
                    ? last
                    : last.afterChange(shared.loop().now());
            if (value != null && isOwn) {
                if (coordination.mayStart() && coordination.predecessorOf(hash).isEmpty()) {
                    start(new Job<>(shared, key, value, hash, restarts));
                    return;
                }
                blocked.add(key);
            }
            if (restarts.runs() > 0) {
                restartsByKey.put(key, restarts);
            }
        }
    }

    private void start(Job<K, V> job) {
        Set<String> predecessors = coordination.onStart(shared.loop().clockMillis());
        if (!predecessors.isEmpty()) {
            OneTimeSignal both = new OneTimeSignal();
            Mono.when(caughtUp, catchUp.apply(predecessors)).subscribe(null, null, both::complete);
            caughtUp = both.asMono();
        }
        jobs.put(job.key, job);
        job.start(caughtUp);
    }

    /** Ends all jobs in one way, since the candidate withdraws. */
    void endAll(Consumer<Job<K, V>> end) {
        jobs.values().forEach(end);
        moving.addAll(jobs.values());
    }

    /** Returns the hashes of the rows that still run, although they do not belong to this candidate. */
    List<Long> stoppingRows(int limit) {
        moving.removeIf(Job::hasEnded);
        return moving.stream().limit(limit).map(job -> job.hash).toList();
    }

    /** Returns the restarts of a job that waits after this many failures in a row; empty if there is none. */
    Optional<RestartHistory> findFailing(int failures) {
        return jobs.values().stream()
                .filter(job -> !job.isRunning())
                .map(Job::restarts)
                .filter(restarts -> restarts.failures() >= failures)
                .findFirst();
    }

    /** Returns why some job has not run for this long. */
    Optional<String> obstacle(long millis) {
        return jobs.values().stream()
                .flatMap(job -> Stream.ofNullable(job.obstacle(millis)))
                .findFirst();
    }

    /** Returns which row waits for another member to stop it. */
    Optional<String> awaitedPredecessor() {
        return blocked.stream()
                .flatMap(key -> coordination.predecessorOf(hashOfKey.applyAsLong(key)).stream()
                        .map(member -> member + " has not stopped '" + key + "' yet"))
                .findFirst();
    }
}
