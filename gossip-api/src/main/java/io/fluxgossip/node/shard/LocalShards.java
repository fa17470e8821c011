package io.fluxgossip.node.shard;

import io.fluxgossip.Shards;
import io.fluxgossip.Singleton;
import io.fluxgossip.View;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.node.view.LocalView;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The implementation of {@link Shards}: the settings from which each subscription creates a {@link Candidate}. */
public record LocalShards(Candidates candidates, WorkSettings settings) implements Shards {

    private static final Duration DEFAULT_STOP_LIMIT = Duration.ofSeconds(5);

    /** The only group of the candidates. */
    private static final String ALL = "all";

    public static Shards shards(Candidates candidates, String name) {
        return new LocalShards(candidates, new WorkSettings(name, /* isSingleton= */ false, 1, DEFAULT_STOP_LIMIT));
    }

    public static Singleton singleton(Candidates candidates, String name) {
        return new LocalShards(candidates, new WorkSettings(name, /* isSingleton= */ true, 1, DEFAULT_STOP_LIMIT))
                .asSingleton();
    }

    @Override
    public LocalShards atLeast(int count) {
        return new LocalShards(
                candidates, new WorkSettings(settings.name(), settings.isSingleton(), count, settings.stopLimit()));
    }

    @Override
    public LocalShards stopWithin(Duration limit) {
        return new LocalShards(
                candidates,
                new WorkSettings(
                        settings.name(), settings.isSingleton(), settings.atLeast(), Durations.bounded(limit)));
    }

    @Override
    public <K, V> Mono<Void> run(View<K, V> rows, Work<? super K, ? super V> work) {
        Objects.requireNonNull(work, "work");
        LocalView<K, V> view = LocalView.from(rows);
        return candidates.run(settings, view.rows(), key -> settings.hash(view.encodeKey(key)), work);
    }

    @Override
    public <K> View<K, String> holders(View<K, ?> rows) {
        LocalView<K, ?> view = LocalView.from(rows);
        View<String, Map<String, Assignment.Seat>> seats = candidates
                .entriesOf(settings.name(), view)
                .<Assignment.Seat>mapValues((id, entry) -> entry.seat())
                .groupBy((id, seat) -> ALL);
        return view.<Long>mapValues((key, value) -> settings.hash(view.encodeKey(key)))
                .join(seats, (key, hash) -> ALL, this::holderOf);
    }

    private @Nullable String holderOf(long rowHash, Map<String, Assignment.Seat> seats) {
        Assignment assignment = new Assignment(seats, settings.atLeast());
        String id = assignment.hasEnough() ? assignment.preferredFor(rowHash) : null;
        return id == null ? null : Objects.requireNonNull(seats.get(id)).member();
    }

    /** Returns these settings for one row, whose key and value are the name. */
    Singleton asSingleton() {
        return new Singleton() {
            @Override
            public Singleton atLeast(int count) {
                return LocalShards.this.atLeast(count).asSingleton();
            }

            @Override
            public Singleton stopWithin(Duration limit) {
                return LocalShards.this.stopWithin(limit).asSingleton();
            }

            @Override
            public Mono<Void> run(Function<Mono<Void>, ? extends Publisher<?>> work) {
                Objects.requireNonNull(work, "work");
                Flux<Rows<String, String>> row = Flux.just(
                                Rows.<String, String>empty().with(settings.name(), settings.name()))
                        .concatWith(Flux.never());
                return candidates.run(
                        settings, row, key -> settings.hash(Bytes.utf8(key)), (key, value, stop) -> work.apply(stop));
            }
        };
    }
}
