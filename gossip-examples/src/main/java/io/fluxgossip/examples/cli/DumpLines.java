package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.Names;
import io.fluxgossip.mvstore.JournalDump.Value;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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
     * A line that was read.
     *
     * @param expires the end of the lifetime; null if there is none, or if only {@code ttlMillis} is known
     */
    record Line(
            String topic,
            Bytes key,
            Bytes value,
            long ttlMillis,
            @Nullable Instant expires,
            boolean isOwned) {

        boolean hasExpired(Instant now) {
            return expires != null && !expires.isAfter(now);
        }

        /** Returns the lifetime that is left at this time, at least 1 ms; 0 if the value does not expire. */
        long leftMillis(Instant now) {
            if (expires == null) {
                return ttlMillis;
            }
            Duration left = io.fluxgossip.model.internal.Durations.bounded(Duration.between(now, expires));
            return Math.max(1, left.toMillis());
        }
    }

    /**
     * The content of a file.
     *
     * @param lines the lines to write, one for each key
     * @param skipped the number of other lines
     * @param warnings which lines and fields were skipped, and why
     */
    record Content(List<Line> lines, int skipped, List<String> warnings) {

        boolean isEmpty() {
            return lines.isEmpty() && skipped == 0;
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
     * Reads a whole file. The last line of a key counts, and a field that is null counts as absent.
     *
     * @param only the topic to read, which is also that of lines without one; null to read all topics
     * @throws BadArgumentException naming the first line that is wrong, and why; or if all lines have other topics
     */
    static Content read(InputStream in, @Nullable String only) throws IOException {
        Map<List<?>, Line> lastOfEachKey = new LinkedHashMap<>();
        Set<String> unknownFields = new TreeSet<>();
        List<String> otherTopics = new ArrayList<>();
        int count = JsonObjects.read(in, only == null ? "--dump" : "get --json or store --dump", object -> {
            object.removeNulls();
            String topic = only != null && !object.has("topic") ? only : text(object, "topic");
            if (only == null || topic.equals(only)) {
                Line line = line(topic, object);
                lastOfEachKey.put(List.of(topic, line.key()), line);
                unknownFields.addAll(object.propertyNames());
            } else {
                otherTopics.add(topic);
            }
        });
        if (lastOfEachKey.isEmpty() && count > 0) {
            throw new BadArgumentException(
                    "the input has only lines of other topics than '" + only + "': " + firstOf(otherTopics));
        }
        Instant now = Instant.now();
        List<Line> unowned =
                lastOfEachKey.values().stream().filter(line -> !line.isOwned()).toList();
        List<Line> current =
                unowned.stream().filter(line -> !line.hasExpired(now)).toList();

        List<String> warnings = new ArrayList<>();
        unknownFields.removeAll(FIELDS);
        if (!unknownFields.isEmpty()) {
            warnings.add("ignoring unknown fields " + firstOf(unknownFields) + "; a lifetime is ttlMillis or expires");
        }
        warnOfSkipped(warnings, otherTopics.size(), "of other topics: " + firstOf(otherTopics));
        warnOfSkipped(warnings, count - otherTopics.size() - lastOfEachKey.size(), "whose key is on a later line too");
        warnOfSkipped(warnings, lastOfEachKey.size() - unowned.size(), "that belong to a member");
        warnOfSkipped(warnings, unowned.size() - current.size(), "that have expired");
        return new Content(current, count - current.size(), warnings);
    }

    private static void warnOfSkipped(List<String> warnings, int count, String which) {
        if (count > 0) {
            warnings.add("skipping " + count + " values " + which);
        }
    }

    static List<String> firstOf(Collection<String> names) {
        return names.stream().distinct().limit(10).map(Names::onOneLine).toList();
    }

    private static Line line(String topic, JsonNode line) {
        JsonNode given = line.path("value");
        if (line.has("value") && !given.isString()) {
            boolean mayBeMerged = given.isIntegralNumber() || given.isArray();
            throw new IllegalArgumentException("'value' must be a text. Write numbers and JSON as a string, as in "
                    + JSON_VALUE_EXAMPLE
                    + (mayBeMerged ? "; only a dump restores counters, sets and siblings" : ""));
        }
        Bytes key = bytes(line, "key");
        Bytes value = bytes(line, "value");
        if (key.size() + value.size() > Limits.MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException("key and value have more than " + Limits.MAX_ENTRY_BYTES + " bytes");
        }
        Instant expires = line.has(EXPIRES) ? expires(line) : null;
        boolean isOwned = line.path(OWNED).asBoolean(false);
        return new Line(TopicConfig.of(topic).name(), key, value, ttlMillis(line), expires, isOwned);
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

    /** Accepts a whole number too, such as the ID of a row. Other numbers would not keep their digits. */
    private static String text(JsonNode line, String name) {
        JsonNode text = line.path(name);
        if (text.isMissingNode()) {
            throw new IllegalArgumentException("'" + name + "' is missing or null");
        }
        if (!text.isString() && !text.isIntegralNumber()) {
            throw new IllegalArgumentException("'" + name + "' must be a text in quotes");
        }
        return text.asString();
    }

    private static Bytes bytes(JsonNode line, String name) {
        String encoded = name + "Base64";
        if (line.has(name) && line.has(encoded)) {
            throw new IllegalArgumentException("'" + name + "' and '" + encoded + "' exclude each other");
        }
        return line.has(encoded)
                ? Bytes.wrap(Base64.getDecoder().decode(text(line, encoded)))
                : Bytes.utf8(text(line, name));
    }

    /** 0 if the value has no lifetime. */
    private static long ttlMillis(JsonNode line) {
        JsonNode millis = line.path(TTL);
        if (millis.isMissingNode()) {
            return 0;
        }
        long number = millis.asLong(-1);
        if (number < 0 || (millis.isFloatingPointNumber() && !millis.canConvertToExactIntegral())) {
            throw new IllegalArgumentException("'" + TTL + "' must be a number of milliseconds, was " + millis);
        }
        return number;
    }
}
