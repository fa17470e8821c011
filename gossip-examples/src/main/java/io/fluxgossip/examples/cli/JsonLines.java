package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Version;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes JSON objects, one complete line each, in UTF-8. Can be called from any thread, and ignores a closed output.
 */
final class JsonLines {

    private final JsonMapper mapper = new JsonMapper();
    private final PrintStream out;

    JsonLines(PrintStream out) {
        this.out = out;
    }

    static JsonLines toNowhere() {
        return new JsonLines(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    }

    /** Creates the object for an event, to which the caller adds fields. */
    static ObjectNode event(String kind) {
        return JsonNodeFactory.instance.objectNode().put("event", kind);
    }

    /** Creates the object for the reply to a command, to which the caller adds fields. */
    static ObjectNode reply(String command) {
        return JsonNodeFactory.instance.objectNode().put("reply", command);
    }

    /** Returns the time of a write in ISO 8601, without the counter of its timestamp. */
    static String time(Version version) {
        return Instant.ofEpochMilli(version.millis()).toString();
    }

    void write(ObjectNode object) {
        write(mapper.writeValueAsString(object));
    }

    /** Writes an object that is already serialized, and appends the line break. */
    void write(String object) {
        byte[] line = (object + "\n").getBytes(StandardCharsets.UTF_8);
        synchronized (out) {
            out.writeBytes(line);
            out.flush();
        }
    }
}
