package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.Codec;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.TopicSpec;
import java.util.Set;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** A set of JSON values that only grows, each stored as text. It is the only key of its topic. */
final class Elements implements Service {

    private static final String KEY = "";

    private final SetTopic<String, String> topic;
    private final Vocabulary words;

    /**
     * The names that a workload uses: the type of the request that adds, its field with the element, and the field with
     * all elements in the answer to a read.
     */
    record Vocabulary(String add, String element, String all) {}

    Elements(SetTopic<String, String> topic, Vocabulary words) {
        this.topic = topic;
        this.words = words;
    }

    static MergingSpec<SetTopic<String, String>> spec(String name) {
        return TopicSpec.set(name, Codec.utf8(), Codec.utf8());
    }

    @Override
    public Mono<ObjectNode> fulfil(String type, JsonNode request) {
        if (type.equals(words.add())) {
            return add(request).thenReturn(Json.object());
        }
        return type.equals("read") ? read() : Mono.error(Service.unknown(type));
    }

    /** Adds an element, unless this node already holds it: the earlier write will reach all nodes. */
    private Mono<Void> add(JsonNode request) {
        JsonNode element = request.get(words.element());
        if (element == null) {
            return Mono.error(Service.malformed("the request " + words.add() + " has no field " + words.element()));
        }
        String text = Json.write(element);
        return topic.contains(KEY, text) ? Mono.empty() : topic.add(KEY, text).then();
    }

    private Mono<ObjectNode> read() {
        return Mono.fromSupplier(() -> listed(topic.elements(KEY)));
    }

    private ObjectNode listed(Set<String> elements) {
        ObjectNode answer = Json.object();
        ArrayNode all = answer.putArray(words.all());
        elements.forEach(element -> all.addRawValue(new RawValue(element)));
        return answer;
    }
}
