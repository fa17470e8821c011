package io.fluxgossip.spring;

import io.fluxgossip.Agreement;
import io.fluxgossip.Change;
import io.fluxgossip.Explanation;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.Watch;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code /actuator/gossip}: what a node knows of its cluster. Writing to {@code /actuator/gossip/{topic}} switches the
 * mode of a topic, for which {@code management.endpoint.gossip.access} must be {@code unrestricted}.
 */
@Endpoint(id = "gossip", defaultAccess = Access.READ_ONLY)
final class GossipEndpoint {

    /** Time that members have to answer whether they hold the same. Then the endpoint shows what is known. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private final GossipNode node;
    private final @Nullable String zone;
    private final List<ReplicatedTopic> topics;
    private final Show values;

    /**
     * @param zone null if the node has none
     * @param values who may see values
     */
    GossipEndpoint(GossipNode node, @Nullable String zone, List<ReplicatedTopic> topics, Show values) {
        this.node = node;
        this.zone = zone;
        this.topics = topics;
        this.values = values;
    }

    /** The answer to a read. */
    record Overview(
            String node,
            String address,
            @Nullable String zone,
            Health.State state,
            List<String> reasons,
            List<Peer> members,
            Map<String, TopicState> topics,
            Map<String, Integer> running) {}

    /**
     * Another member.
     *
     * @param zone null if it has none
     */
    record Peer(String name, String address, @Nullable String zone, String state, Map<String, String> tags) {}

    /**
     * One topic.
     *
     * @param keys with a value on this node, or the events that it keeps
     * @param agreement null if nothing was known in time
     */
    record TopicState(String mode, int keys, @Nullable Agreement agreement) {}

    /**
     * A key, and who has it.
     *
     * @param value null if it must not be shown
     * @param writtenBy null if this node does not have the key
     * @param members whether each other member has what this node has, and why not
     */
    record KeyState(
            boolean present,
            @Nullable String value,
            @Nullable String writtenBy,
            Map<String, String> members,
            List<String> reasons) {}

    @ReadOperation
    Mono<Overview> overview() {
        Health health = node.currentHealth();
        List<Peer> members = node.currentMembers().stream()
                .map(member -> new Peer(
                        member.name(),
                        member.address(),
                        member.zone().orElse(null),
                        member.state().toString(),
                        member.tags()))
                .toList();
        return Flux.fromIterable(topics)
                .flatMap(topic -> state(topic).map(state -> Map.entry(topic.name(), state)))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue, TreeMap::new)
                .map(states -> new Overview(
                        node.id().name(),
                        node.address().toString(),
                        zone,
                        health.state(),
                        health.reasons(),
                        members,
                        states,
                        node.runningWork()));
    }

    /** Shows which members have a key, and why others do not. */
    @ReadOperation
    Mono<KeyState> key(SecurityContext caller, @Selector String topic, @Selector String key) {
        return named(topic)
                .flatMap(open -> open instanceof ReadableTopic<?, ?> readable
                        ? key(readable, key, values.isShown(caller, Set.of()))
                        : Mono.error(refused("topic " + topic + " contains events, which have no keys")));
    }

    private <K, V> Mono<KeyState> key(ReadableTopic<K, V> topic, String text, boolean isValueShown) {
        return Mono.defer(() -> Mono.justOrEmpty(topic.keys().stream()
                        .filter(key -> String.valueOf(key).equals(text))
                        .findFirst()))
                .filter(key -> topic.get(key) != null)
                .flatMap(key -> topic.changes(Watch.keys(key)).next())
                .ofType(Change.Put.class)
                .flatMap(put -> topic.explain(put.version())
                        .next()
                        .map(explanation -> new KeyState(
                                true,
                                isValueShown ? String.valueOf(put.value()) : null,
                                put.version().origin().name(),
                                explanation.members().stream()
                                        .collect(Collectors.toMap(
                                                Explanation.Holder::name,
                                                holder ->
                                                        holder.receipt().name().toLowerCase(Locale.ROOT))),
                                List.of())))
                .onErrorResume(CodecException.class, failure -> Mono.just(unreadable(failure)))
                .defaultIfEmpty(new KeyState(false, null, null, Map.of(), whyAbsent()));
    }

    /** The codec's own message may quote the value. */
    private static KeyState unreadable(CodecException failure) {
        return new KeyState(
                true,
                null,
                null,
                Map.of(),
                List.of("this node holds the key, but its value cannot be decoded: " + failure.getMessage()));
    }

    /** This node has not received the key or cannot decode it, so only its own state can be the reason. */
    private List<String> whyAbsent() {
        Health health = node.currentHealth();
        return health.reasons().isEmpty()
                ? List.of("this node has not received the key: it was not written, was removed, or has expired")
                : health.reasons();
    }

    private static Mono<TopicState> state(ReplicatedTopic topic) {
        return topic.agreement()
                .takeUntil(Agreement::isComplete)
                .take(ANSWER_TIMEOUT)
                .takeLast(1)
                .next()
                .map(Optional::of)
                .defaultIfEmpty(Optional.empty())
                .map(agreement -> new TopicState(topic.mode().toString(), topic.size(), agreement.orElse(null)));
    }

    /**
     * @param mode as {@link #overview} shows it, or {@code reset} for the mode of each node's spec
     * @param interval between two exchanges, in place of that in {@code mode}
     * @param scope the whole cluster by default
     */
    @WriteOperation
    Mono<Map<String, String>> switchMode(
            @Selector String topic, String mode, @Nullable Duration interval, @Nullable Scope scope) {
        Scope where = Objects.requireNonNullElse(scope, Scope.CLUSTER);
        String text = mode.strip().toLowerCase(Locale.ROOT);
        return named(topic)
                .flatMap(open -> (text.equals("reset")
                                ? open.resetMode(where)
                                : open.switchTo(modeOf(text, interval), where))
                        .map(before -> Map.of(
                                "before", before.toString(), "now", open.mode().toString())))
                .onErrorMap(IllegalArgumentException.class, wrong -> refused(String.valueOf(wrong.getMessage())));
    }

    private static Mode modeOf(String text, @Nullable Duration interval) {
        Mode mode = Mode.parse(text);
        return interval == null
                ? mode
                : switch (mode) {
                    case Mode.Sync sync -> sync.repairEvery(interval);
                    case Mode.Adaptive adaptive -> adaptive.repairEvery(interval);
                    case Mode.Async _ -> Mode.async(interval);
                };
    }

    private Mono<ReplicatedTopic> named(String topic) {
        return Flux.fromIterable(topics)
                .filter(open -> open.name().equals(topic))
                .next()
                .switchIfEmpty(Mono.error(() -> unknown(topic)));
    }

    private InvalidEndpointRequestException unknown(String topic) {
        return refused("unknown topic " + topic + "; open topics are "
                + topics.stream().map(ReplicatedTopic::name).sorted().toList());
    }

    private static InvalidEndpointRequestException refused(String reason) {
        return new InvalidEndpointRequestException(reason, reason);
    }
}
