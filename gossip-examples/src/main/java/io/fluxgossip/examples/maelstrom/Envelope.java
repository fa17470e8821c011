package io.fluxgossip.examples.maelstrom;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One line of Maelstrom: a message with its sender and receiver.
 *
 * @param body any JSON; it is not copied, so the sender must not modify it afterwards
 */
record Envelope(String src, String dest, JsonNode body) {

    /**
     * Reads a line.
     *
     * @throws IllegalArgumentException if the line is not JSON or lacks {@code src} or {@code dest}, so that no error
     *     can be sent back
     */
    static Envelope parse(String line) {
        JsonNode envelope = read(line);
        JsonNode src = envelope.path("src");
        JsonNode dest = envelope.path("dest");
        if (!src.isString() || !dest.isString()) {
            throw new IllegalArgumentException("a message must be an object with the strings src and dest: " + line);
        }
        return new Envelope(src.stringValue(), dest.stringValue(), envelope.path("body"));
    }

    private static JsonNode read(String line) {
        try {
            return Json.read(line);
        } catch (JacksonException unreadable) {
            throw new IllegalArgumentException("not a JSON line: " + line, unreadable);
        }
    }

    /** Returns the type of the message, or an empty string if it has none. */
    String type() {
        return body.path("type").stringValue("");
    }

    /** Whether the sender waits for an answer. */
    boolean isQuestion() {
        return body.path("msg_id").isIntegralNumber();
    }

    /** Creates the answer to this request. */
    Envelope answer(String type, ObjectNode content) {
        return new Envelope(
                /* src= */ dest, /* dest= */ src, content.put("type", type).set("in_reply_to", body.path("msg_id")));
    }

    String line() {
        return Json.write(Json.object().put("src", src).put("dest", dest).set("body", body));
    }
}
