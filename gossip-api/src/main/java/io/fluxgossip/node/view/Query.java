package io.fluxgossip.node.view;

import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The immutable definition of a result. {@link ViewEngine} computes it while it has subscribers. */
sealed interface Query<T> {

    /** Returns what identifies the result. Queries with equal identities are computed once. */
    Object identity();

    /**
     * The states of a topic.
     *
     * @param newest emits the number that a state must have at least, to be the first one of a new subscriber
     */
    record Source<T>(Object identity, Flux<Numbered<T>> states, Mono<Long> newest) implements Query<T> {}

    /** A result that an operator computes from other results. */
    record Derived<T>(Object identity, List<Query<?>> inputs, Supplier<Operator<T>> operator) implements Query<T> {

        Derived(List<Query<?>> inputs, Supplier<Operator<T>> operator) {
            this(new Object(), inputs, operator);
        }
    }

    /** Computes successive results, and may remember what it needs for the next one. */
    @FunctionalInterface
    interface Operator<T> {

        /** Returns the result for the present inputs; the same object as before if it is known not to have changed. */
        T update(Inputs inputs);
    }

    /** The present results of an operator's inputs. */
    interface Inputs {
        <I> I of(Query<I> input);
    }
}
