package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.mvstore.JournalDump.Value;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The lines that {@code store --dump} and {@code get --json} print, and that {@code store --restore} and {@code import}
 * read: a JSON object for each value.
 */
final class DumpLines {

    private static final JsonMapper JSON = new JsonMapper();
    private static final String TTL = "ttlMillis";

    private static final String EXPIRES = "expires";
    private static final String OWNED = "owned";
    private static final String JSON_VALUE_EXAMPLE = "\"value\":\"{\\\"id\\\":17}\"";

    /** The parts of a time as databases and {@code date} write it: day, time, and hours and minutes of the offset. */
    private static final Pattern TIME = Pattern.compile("(\\S+)[Tt ]([\\d:.]+) ?(?:[Zz]|UTC|([+-]\\d\\d):?(\\d\\d)?)");

    private static final Set<String> FIELDS =
            Set.of("topic", "key", "keyBase64", "value", "valueBase64", "by", "at", "bytes", TTL, EXPIRES, OWNED);

    /**
     * A line to import.
     *
     * @param expires the end of the lifetime; null if there is none, or if only {@code ttlMillis} is known
     */
    record Imported(
            Bytes key,
            Bytes value,
            long ttlMillis,
            @Nullable Instant expires,
            boolean isOwned) {}

    /**
     * A line to restore.
     *
     * @param expires replaces the lifetime of the value; null if the line has no such time
     */
    record Dumped(Value value, @Nullable Instant expires) {

        /** Returns the value with the lifetime that is left at this time; empty if it has expired. */
        Optional<Value> at(Instant now) {
            if (expires == null) {
                return Optional.of(value);
            }
            if (expires.isBefore(now.plusMillis(1))) {
                return Optional.empty();
            }
            long leftMillis = io.fluxgossip.model.internal.Durations.bounded(Duration.between(now, expires))
                    .toMillis();
            return Optional.of(new Value(value.topic(), value.key(), value.value(), "", 0, leftMillis));
        }
    }

    private DumpLines() {}

    /** Returns the row of {@code get --details} for the result of {@link io.fluxgossip.Topic#entry}. */
    static ObjectNode details(Entry entry) {
        Bytes value = Objects.requireNonNull(entry.value());
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        put(line, "key", entry.key());
        put(line, "value", value);
        line.put("by", entry.origin().name()).put("at", JsonLines.time(entry.version()));
        Lease lease = entry.lease();
        if (lease != null && lease.isTimed()) {
            putLifetime(line, Math.max(1, lease.endMillis()), System.currentTimeMillis());
        }
        return (entry.isOwned() ? line.put(OWNED, true) : line).put("bytes", value.size());
    }

    private static void putLifetime(ObjectNode line, long leftMillis, long nowMillis) {
        line.put(TTL, leftMillis)
                .put(
                        EXPIRES,
                        Instant.ofEpochMilli(nowMillis).plusMillis(leftMillis).toString());
    }

    /** @param readMillis the time from which the lifetime of the value counts */
    static String write(Value value, long readMillis) {
        ObjectNode line = JsonNodeFactory.instance.objectNode().put("topic", value.topic());
        put(line, "key", value.key());
        put(line, "value", value.value());
        line.put("by", value.writer())
                .put("at", Instant.ofEpochMilli(value.writtenMillis()).toString());
        if (value.ttlMillis() != 0) {
            putLifetime(line, value.ttlMillis(), readMillis);
        }
        return JSON.writeValueAsString(line);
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
     * Reads all values of a dump.
     *
     * @throws BadArgumentException naming the first line that is wrong, and why
     */
    static List<Dumped> read(InputStream in) throws IOException {
        return JsonObjects.read(
                in, "--dump", line -> new Dumped(value(line), line.hasNonNull(EXPIRES) ? expires(line) : null));
    }

    /**
     * Reads the lines of {@code get --json} or of a dump. Those of other topics become empty elements, and a field that
     * is null counts as absent.
     *
     * @param onUnknownField receives the names of the fields that neither command writes
     */
    static List<Optional<Imported>> readFor(String topic, InputStream in, Consumer<String> onUnknownField)
            throws IOException {
        return JsonObjects.read(in, "get --json or store --dump", line -> {
            line.removeNulls();
            if (line.has("topic") && !text(line, "topic").equals(topic)) {
                return Optional.empty();
            }
            line.propertyNames().stream().filter(name -> !FIELDS.contains(name)).forEach(onUnknownField);
            return Optional.of(imported(line));
        });
    }

    private static Imported imported(JsonNode line) {
        if (line.has("value") && !line.get("value").isString()) {
            boolean mayBeMerged =
                    line.get("value").isIntegralNumber() || line.get("value").isArray();
            throw new IllegalArgumentException("'value' must be a text. Write JSON as a string, as in "
                    + JSON_VALUE_EXAMPLE + (mayBeMerged ? "; counters, sets and siblings cannot be imported" : ""));
        }
        Bytes key = bytes(line, "key");
        Bytes value = bytes(line, "value");
        if (key.size() + value.size() > Limits.MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException("key and value have more than " + Limits.MAX_ENTRY_BYTES + " bytes");
        }
        Instant expires = line.has(EXPIRES) ? expires(line) : null;
        return new Imported(
                key, value, ttlMillis(line), expires, line.path(OWNED).asBoolean(false));
    }

    private static Value value(JsonNode line) {
        String topic = TopicConfig.of(text(line, "topic")).name();
        return new Value(topic, bytes(line, "key"), bytes(line, "value"), "", 0, ttlMillis(line));
    }

    /** A time without an offset is refused, since it could be that of any zone. */
    private static Instant expires(JsonNode line) {
        String text = text(line, EXPIRES).strip();
        Matcher time = TIME.matcher(text);
        try {
            if (!time.matches()) {
                return Instant.parse(text);
            }
            String offset =
                    time.group(3) == null ? "Z" : time.group(3) + ":" + Objects.requireNonNullElse(time.group(4), "00");
            String seconds = time.group(2).length() == "12:00".length() ? ":00" : "";
            return Instant.parse(time.group(1) + "T" + time.group(2) + seconds + offset);
        } catch (DateTimeException wrong) {
            throw new IllegalArgumentException(
                    "'" + EXPIRES + "' must be a time with an offset, such as 2030-01-31T12:00:00Z, was "
                            + line.get(EXPIRES),
                    wrong);
        }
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
        return line.has(name) || !line.has(name + "Base64")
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
