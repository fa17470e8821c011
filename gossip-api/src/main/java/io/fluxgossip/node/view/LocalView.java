package io.fluxgossip.node.view;

import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.LiveMap;
import io.fluxgossip.View;
import io.fluxgossip.ViewIndex;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.node.stream.Rows;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link View}: an immutable builder of a {@link Query}. An operator such as {@code filter}
 * computes nothing, but returns a view whose query has one more step. Only a subscription to one of the streams,
 * such as {@link #states}, makes the {@link ViewEngine} compute the query.
 */
public final class LocalView<K, V> implements View<K, V> {

    /** The only group of {@link #top}. */
    private static final String ALL_ROWS = "all";

    /** Whether a class is a number or a record of numbers, and so cannot hold a part of a value. */
    private static final ClassValue<Boolean> IS_NUMERIC = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isNumber(type)
                    || (type.isRecord()
                            && Stream.of(type.getRecordComponents()).allMatch(part -> isNumber(part.getType())));
        }

        private static boolean isNumber(Class<?> type) {
            return type.isPrimitive() || Number.class.isAssignableFrom(type);
        }
    };

    private final ViewEngine engine;
    private final Query<Rows<K, V>> query;

    /** Encodes a key as its topic does, so that all nodes get equal bytes for it. */
    private final Function<K, Bytes> keyEncoder;

    /** Returns the source for a single key, if that can be read without computing all rows. */
    private final Function<K, Optional<Query<Optional<V>>>> keySources;

    /** Creates a view whose keys no topic has encoded, such as groups. */
    private LocalView(ViewEngine engine, Query<Rows<K, V>> rows) {
        this(engine, rows, LocalView::encodeGroup);
    }

    private LocalView(ViewEngine engine, Query<Rows<K, V>> rows, Function<K, Bytes> keyEncoder) {
        this(engine, rows, keyEncoder, key -> Optional.empty());
    }

    private LocalView(
            ViewEngine engine,
            Query<Rows<K, V>> rows,
            Function<K, Bytes> keyEncoder,
            Function<K, Optional<Query<Optional<V>>>> keySources) {
        this.keySources = keySources;
        this.keyEncoder = keyEncoder;
        this.engine = engine;
        this.query = rows;
    }

    /** Returns the view of the states of a topic; see {@link Query.Source} for the parameters. */
    public static <K, V> LocalView<K, V> of(
            ViewEngine engine,
            Object identity,
            Flux<NumberedState<Rows<K, V>>> states,
            Mono<Long> minFirstNumber,
            Function<K, Bytes> keyEncoder) {
        return new LocalView<>(engine, new Query.Source<>(identity, states, minFirstNumber), keyEncoder);
    }

    /** Returns the view of a stream of the application. */
    public static <K, V> View<K, V> of(ViewEngine engine, StreamSources sources, Publisher<Diff<K, V>> diffs) {
        return new LocalView<>(engine, sources.sourceOf(diffs));
    }

    /**
     * Returns this view with a cheaper way to read single keys. Views that operators derive from it do not have that.
     */
    public View<K, V> withKeySources(Function<K, Optional<Query<Optional<V>>>> sources) {
        return new LocalView<>(engine, query, keyEncoder, sources);
    }

    /**
     * Returns a view as this class; throws an {@link IllegalArgumentException} if the application has implemented it.
     */
    public static <K, V> LocalView<K, V> from(View<K, V> view) {
        if (view instanceof LocalView<K, V> local) {
            return local;
        }
        throw new IllegalArgumentException("only views of this library can be combined, was " + view);
    }

    public Bytes encodeKey(K key) {
        return keyEncoder.apply(key);
    }

    /**
     * Returns another view of the same node, whose topic has to be open only while it has subscribers.
     *
     * @param acquire returns the view of a topic, and keeps that open until {@code release} runs
     */
    public <A, B> View<A, B> deferred(Object identity, Supplier<View<A, B>> acquire, Runnable release) {
        Callable<Query.Source<Rows<A, B>>> source = () -> (Query.Source<Rows<A, B>>) from(acquire.get()).query;
        return new LocalView<>(
                engine,
                new Query.Source<>(
                        identity,
                        Flux.using(source, Query.Source::states, used -> release.run()),
                        Mono.using(source, Query.Source::minFirstNumber, used -> release.run())));
    }

    private static Bytes encodeGroup(Object group) {
        boolean isText = group instanceof CharSequence
                || group instanceof Number
                || group instanceof Enum
                || group instanceof UUID;
        return isText ? Bytes.utf8(group.toString()) : JsonGroups.CODEC.encode(group);
    }

    /** Loaded only when it is needed, since Jackson is optional. */
    private static final class JsonGroups {
        static final Codec<Object> CODEC = Codec.json(Object.class);
    }

    /** Emits the same elements as {@link #states}. */
    public Flux<Rows<K, V>> rows() {
        return engine.distinctResults(query);
    }

    @Override
    public View<K, V> filter(BiPredicate<? super K, ? super V> keep) {
        Objects.requireNonNull(keep, "keep");
        return withSameKeys(deriveQuery(
                "filter", input -> new Mapping<K, V, V>(input, (key, value) -> keep.test(key, value) ? value : null)));
    }

    @Override
    public <R> View<K, R> mapValues(BiFunction<? super K, ? super V, ? extends @Nullable R> mapper) {
        Objects.requireNonNull(mapper, "mapper");
        return withSameKeys(deriveQuery("mapValues", input -> new Mapping<K, V, R>(input, mapper)));
    }

    private <R> View<K, R> withSameKeys(Query<Rows<K, R>> rows) {
        return new LocalView<>(engine, rows, keyEncoder);
    }

    @Override
    public <G> View<G, Long> countBy(BiFunction<? super K, ? super V, ? extends @Nullable G> group) {
        BiFunction<K, V, Collection<? extends G>> classifier = atMostOne(group);
        return deriveView(
                "countBy",
                input -> new Grouping<K, V, G, Long>(
                        input,
                        classifier,
                        0L,
                        (count, _) -> count + 1,
                        (count, _) -> count - 1,
                        /* mayHoldValues= */ null));
    }

    @Override
    @SuppressWarnings("unchecked") // rows are immutable, so they can be read as a supertype
    public <G> View<G, Map<K, V>> groupBy(BiFunction<? super K, ? super V, ? extends @Nullable G> group) {
        Query<?> groups = this.<G>collectGroups("groupBy", atMostOne(group));
        return new LocalView<>(engine, (Query<Rows<G, Map<K, V>>>) groups);
    }

    @Override
    public <G> ViewIndex<G, K, V> indexBy(BiFunction<? super K, ? super V, ? extends @Nullable G> group) {
        return index(this.<G>collectGroups("indexBy", atMostOne(group)));
    }

    @Override
    public <G> ViewIndex<G, K, V> indexByAll(
            BiFunction<? super K, ? super V, ? extends @Nullable Collection<? extends G>> groups) {
        Objects.requireNonNull(groups, "groups");
        return index(this.<G>collectGroups("indexByAll", (key, value) -> {
            Collection<? extends G> all = groups.apply(key, value);
            return all == null
                    ? List.of()
                    : all.stream().filter(Objects::nonNull).distinct().toList();
        }));
    }

    private <G> ViewIndex<G, K, V> index(Query<Rows<G, Rows<K, V>>> groups) {
        return group -> withSameKeys(select(groups, group, rows -> rows.orElseGet(Rows::empty)));
    }

    /** The key is hashed here, so that a fault of its class reaches the caller instead of the engine. */
    @SuppressWarnings("ReturnValueIgnored")
    private static <G, A, T> Query<T> select(Query<Rows<G, A>> rows, G key, Function<Optional<A>, T> toResult) {
        Objects.requireNonNull(key, "key").hashCode();
        return new Query.Selection<>(rows, key, toResult);
    }

    private <G> Query<Rows<G, Rows<K, V>>> collectGroups(
            String name, BiFunction<K, V, Collection<? extends G>> classifier) {
        return deriveQuery(
                name,
                input -> new Grouping<K, V, G, Rows<K, V>>(
                        input,
                        classifier,
                        Rows.empty(),
                        (members, row) -> members.withRow(row.key(), row),
                        (members, row) -> members.with(row.key(), null),
                        /* mayHoldValues= */ null));
    }

    private <G> BiFunction<K, V, Collection<? extends G>> atMostOne(
            BiFunction<? super K, ? super V, ? extends @Nullable G> group) {
        Objects.requireNonNull(group, "group");
        return (key, value) -> {
            G found = group.apply(key, value);
            return found == null ? List.of() : List.of(found);
        };
    }

    @Override
    public <G, A> View<G, A> aggregate(
            BiFunction<? super K, ? super V, ? extends @Nullable G> group,
            A zero,
            BiFunction<A, ? super V, A> add,
            BiFunction<A, ? super V, A> subtract) {
        BiFunction<K, V, Collection<? extends G>> classifier = atMostOne(group);
        Objects.requireNonNull(zero, "zero");
        Objects.requireNonNull(add, "add");
        Objects.requireNonNull(subtract, "subtract");
        return deriveView(
                "aggregate",
                input -> new Grouping<K, V, G, A>(
                        input,
                        classifier,
                        zero,
                        (sum, row) -> add.apply(sum, row.value()),
                        (sum, row) -> subtract.apply(sum, row.value()),
                        sum -> !IS_NUMERIC.get(sum.getClass())));
    }

    private <G, R> View<G, R> deriveView(String name, Function<RowChanges<K, V>, Query.Operator<Rows<G, R>>> operator) {
        return new LocalView<>(engine, deriveQuery(name, operator));
    }

    /** Returns a query that applies an operator to this view. The name is that of the API method, for errors. */
    private <T> Query<T> deriveQuery(String name, Function<RowChanges<K, V>, Query.Operator<T>> operator) {
        return new Query.Derived<>(List.of(query), () -> operator.apply(new RowChanges<>(name, 0)));
    }

    @Override
    public <J, W, R> View<K, R> join(
            View<J, W> other,
            BiFunction<? super K, ? super V, ? extends @Nullable J> key,
            BiFunction<? super V, ? super W, ? extends @Nullable R> joiner) {
        Objects.requireNonNull(joiner, "joiner");
        return joinWith("join", other, key, (value, partner) -> partner == null ? null : joiner.apply(value, partner));
    }

    @Override
    public <J, W, R> View<K, R> leftJoin(
            View<J, W> other,
            BiFunction<? super K, ? super V, ? extends @Nullable J> key,
            BiFunction<? super V, ? super @Nullable W, ? extends @Nullable R> joiner) {
        Objects.requireNonNull(joiner, "joiner");
        return joinWith("leftJoin", other, key, joiner::apply);
    }

    private <J, W, R> View<K, R> joinWith(
            String name,
            View<J, W> other,
            BiFunction<? super K, ? super V, ? extends @Nullable J> key,
            BiFunction<V, @Nullable W, @Nullable R> joiner) {
        Objects.requireNonNull(key, "key");
        return combine(
                other,
                () -> new Join<K, V, J, W, R>(new RowChanges<>(name, 0), new RowChanges<>(name, 1), key, joiner));
    }

    @Override
    public View<K, V> overlay(View<K, ? extends V> other) {
        return combine(other, () -> new Overlay<K, V>(new RowChanges<>("overlay", 0), new RowChanges<>("overlay", 1)));
    }

    private <R> View<K, R> combine(View<?, ?> other, Supplier<Query.Operator<Rows<K, R>>> operatorFactory) {
        return withSameKeys(new Query.Derived<>(List.of(query, from(other).query), operatorFactory));
    }

    @Override
    public Flux<List<Map.Entry<K, V>>> top(int count, Comparator<? super Map.Entry<K, V>> order) {
        return engine.distinctResults(select(
                rank("top", (key, value) -> ALL_ROWS, count, order), ALL_ROWS, first -> first.orElse(List.of())));
    }

    @Override
    public <G> View<G, List<Map.Entry<K, V>>> topBy(
            BiFunction<? super K, ? super V, ? extends @Nullable G> group,
            int count,
            Comparator<? super Map.Entry<K, V>> order) {
        return new LocalView<>(engine, this.<G>rank("topBy", Objects.requireNonNull(group, "group"), count, order));
    }

    private <G> Query<Rows<G, List<Map.Entry<K, V>>>> rank(
            String name,
            BiFunction<? super K, ? super V, ? extends @Nullable G> group,
            int count,
            Comparator<? super Map.Entry<K, V>> order) {
        Objects.requireNonNull(order, "order");
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1, was " + count + " (View." + name + ")");
        }
        return deriveQuery(name, input -> new Ranking<K, V, G>(input, group, count, order));
    }

    @Override
    public Flux<Map<K, V>> states() {
        return Flux.from(rows());
    }

    @Override
    public Mono<LiveMap<K, V>> keep() {
        return LocalLiveMap.of(engine.lastingFlux(query), engine.timers());
    }

    @Override
    public Flux<Optional<V>> value(K key) {
        Query<Optional<V>> ofAllRows = select(query, key, value -> value);
        return Flux.defer(() -> engine.distinctResults(keySources.apply(key).orElse(ofAllRows)));
    }

    @Override
    public Flux<Diff<K, V>> diffs(Duration atMostEvery) {
        if (atMostEvery.isNegative()) {
            throw new IllegalArgumentException(
                    "atMostEvery must not be negative, was " + atMostEvery + " (View.diffs)");
        }
        return engine.flux(query, this::diff, Durations.bounded(atMostEvery).toMillis());
    }

    /**
     * Returns the difference between two results; null if they are equal. The first one, for which {@code earlier} is
     * null, contains all rows.
     */
    private @Nullable Diff<K, V> diff(@Nullable Rows<K, V> earlier, Rows<K, V> present) {
        if (earlier == null) {
            return new Diff<>(true, present, Set.of());
        }
        Map<K, V> put = new LinkedHashMap<>();
        Set<K> removed = new LinkedHashSet<>();
        present.forEachChangeSince(earlier, (key, before, after) -> {
            if (after == null) {
                removed.add(key);
            } else {
                put.put(key, after);
            }
        });
        return put.isEmpty() && removed.isEmpty() ? null : new Diff<>(false, put, removed);
    }
}
