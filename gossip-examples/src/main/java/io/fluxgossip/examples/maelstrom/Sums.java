package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Version;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A counter. It is the only key of its topic. */
final class Sums implements Service {

    private static final String KEY = "value";

    private final CounterTopic<String> topic;
    private final boolean allowsNegative;

    /**
     * Creates the service of one node.
     *
     * @param allowsNegative whether a delta may be less than 0
     */
    Sums(CounterTopic<String> topic, boolean allowsNegative) {
        this.topic = topic;
        this.allowsNegative = allowsNegative;
    }

    static MergingSpec<CounterTopic<String>> spec(String name) {
        return TopicSpec.counter(name, Codec.utf8());
    }

    @Override
    public Mono<ObjectNode> fulfil(String type, JsonNode request) {
        return switch (type) {
            case "add" -> add(request.path("delta")).thenReturn(Json.object());
            case "read" -> Mono.fromSupplier(() -> Json.object().put(KEY, topic.get(KEY)));
            default -> Mono.error(Service.unknown(type));
        };
    }

    private Mono<Version> add(JsonNode delta) {
        if (!delta.isIntegralNumber() || !delta.canConvertToLong() || (!allowsNegative && delta.longValue() < 0)) {
            return Mono.error(Service.malformed(
                    "delta must be a whole number of 64 bits" + (allowsNegative ? "" : ", 0 or more")));
        }
        return topic.add(KEY, delta.longValue())
                .onErrorMap(ArithmeticException.class, wrong -> Service.malformed("the sum would be too large"));
    }
}
