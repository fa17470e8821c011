package io.fluxgossip.node.view;

import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The values of one key of a topic, as the input of a view; see {@link Query.Source} for the components. */
public record KeySource<V>(Object identity, Flux<NumberedState<Optional<V>>> values, Mono<Long> minFirstNumber) {}
