package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Utf8Lines;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.mvstore.JournalDump.Value;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The lines that {@code gossip store --dump} prints and {@code --restore} reads: a JSON object for each value. */
final class DumpLines {

    private static final JsonMapper JSON = new JsonMapper();
    private static final String TTL = "ttlMillis";

    private DumpLines() {}

    static String write(Value value) {
        ObjectNode line = JsonNodeFactory.instance.objectNode().put("topic", value.topic());
        put(line, "key", value.key());
        put(line, "value", value.value());
        line.put("by", value.writer())
                .put("at", Instant.ofEpochMilli(value.writtenMillis()).toString());
        return JSON.writeValueAsString(value.ttlMillis() == 0 ? line : line.put(TTL, value.ttlMillis()));
    }

    /** Adds bytes as text or, if they are not valid UTF-8, as Base64 in the field {@code name + "Base64"}. */
    static void put(ObjectNode line, String name, Bytes bytes) {
        String text = bytes.toUtf8();
        if (Bytes.utf8(text).equals(bytes)) {
            line.put(name, text);
        } else {
            line.put(name + "Base64", Base64.getEncoder().encodeToString(bytes.toArray()));
        }
    }

    /**
     * Reads all values, and skips blank lines.
     *
     * @throws BadArgumentException naming the first line that is wrong, and why
     */
    static List<Value> read(Utf8Lines in) throws IOException {
        List<Value> values = new ArrayList<>();
        for (String json = in.next(); json != null; json = in.next()) {
            if (!json.isBlank()) {
                try {
                    values.add(value(JSON.readTree(json)));
                } catch (JacksonException | IllegalArgumentException wrong) {
                    throw new BadArgumentException(
                            "line " + in.number() + " is none that --dump has written: " + wrong.getMessage());
                }
            }
        }
        return values;
    }

    private static Value value(JsonNode line) {
        String topic = TopicConfig.of(text(line, "topic")).name();
        return new Value(topic, bytes(line, "key"), bytes(line, "value"), "", 0, ttlMillis(line));
    }

    private static String text(JsonNode line, String name) {
        JsonNode text = line.path(name);
        if (text.isMissingNode()) {
            throw new IllegalArgumentException("'" + name + "' is missing");
        }
        if (text.isNull() || text.isContainer()) {
            throw new IllegalArgumentException("'" + name + "' must be a text, was " + text);
        }
        return text.asString();
    }

    private static Bytes bytes(JsonNode line, String name) {
        return line.has(name)
                ? Bytes.utf8(text(line, name))
                : Bytes.wrap(Base64.getDecoder().decode(text(line, name + "Base64")));
    }

    /** 0 if the value has no lifetime. */
    private static long ttlMillis(JsonNode line) {
        JsonNode millis = line.path(TTL);
        if (millis.isMissingNode()) {
            return 0;
        }
        long number = millis.isNull() ? -1 : millis.asLong(-1);
        if (number < 0) {
            throw new IllegalArgumentException("'" + TTL + "' must be a number of milliseconds, was " + millis);
        }
        return number;
    }
}
