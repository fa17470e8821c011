package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Rows;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The immutable definition of a view, as a graph: its leaves are the states of topics, and its other nodes are
 * operators. {@link LocalView} builds queries, and {@link ViewEngine} computes them while they have subscribers.
 *
 * @param <T> the type of the result
 */
public sealed interface Query<T> {

    /**
     * Returns the key under which the engine shares the computation: queries with equal identities are computed once.
     */
    Object identity();

    /**
     * A query whose results are the states of a topic.
     *
     * @param identity equal for all sources with the same states
     * @param minFirstNumber emits, for each new subscriber, the lowest number that the first state of that subscriber
     *     may have, so that it sees the writes that preceded its subscription
     */
    record Source<T>(Object identity, Flux<NumberedState<T>> states, Mono<Long> minFirstNumber) implements Query<T> {}

    /**
     * A query whose result an operator computes from the rows of other queries.
     *
     * @param operatorFactory creates an operator with empty state each time the engine starts to compute this query
     */
    record Derived<T>(Object identity, List<Query<?>> inputs, Supplier<Operator<T>> operatorFactory)
            implements Query<T> {

        /** Creates a query with a unique identity. */
        Derived(List<Query<?>> inputs, Supplier<Operator<T>> operatorFactory) {
            this(new Object(), inputs, operatorFactory);
        }
    }

    /**
     * A query whose result depends on one row of another query.
     *
     * @param toResult receives the value of the row, or empty if there is none
     */
    record Selection<K, V, T>(Object identity, Query<Rows<K, V>> input, K key, Function<Optional<V>, T> toResult)
            implements Query<T> {

        /** Creates a query with a unique identity. */
        Selection(Query<Rows<K, V>> input, K key, Function<Optional<V>, T> toResult) {
            this(new Object(), input, key, toResult);
        }
    }

    /** Computes the successive results of a query. It may keep state, to process only what has changed. */
    @FunctionalInterface
    interface Operator<T> {

        /** Returns the result for the present inputs; the same object as before if it is known not to have changed. */
        T update(Inputs inputs);

        /** Whether only single rows of the last input are read, so that it need not be scanned. */
        default boolean looksUpLastInput() {
            return false;
        }
    }

    /** The present results of an operator's inputs. */
    interface Inputs {
        /** Returns the rows of the input at this index of {@link Derived#inputs}. */
        <K, V> Rows<K, V> rowsAt(int index);
    }
}
