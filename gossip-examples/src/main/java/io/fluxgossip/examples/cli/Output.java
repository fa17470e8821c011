package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Bytes;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Prints rows as a table or as JSON lines. No control character reaches the terminal in either form. */
final class Output {

    private static final Pattern UNPRINTABLE =
            Pattern.compile("[\\p{Cc}\\u2028\\u2029\\u061c\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069]");
    private static final String BASE64 = "Base64";

    /** Width beyond which a cell no longer widens its column. */
    private static final int MAX_COLUMN_WIDTH = 60;

    private final PrintWriter out;
    private final boolean isJson;

    Output(PrintWriter out, boolean isJson) {
        this.out = out;
        this.isJson = isJson;
    }

    static ObjectNode row() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Adds bytes, a counter, or the bytes of a set or of siblings. Bytes that are not UTF-8 become Base64. */
    static ObjectNode with(ObjectNode row, String name, Object value) {
        if (value instanceof Bytes bytes) {
            DumpLines.put(row, name, bytes);
        } else if (value instanceof Collection<?> elements) {
            List<Bytes> all = elements.stream().map(Bytes.class::cast).sorted().toList();
            boolean isText =
                    all.stream().allMatch(bytes -> Bytes.utf8(bytes.toUtf8()).equals(bytes));
            ArrayNode array = row.putArray(isText ? name : name + BASE64);
            all.forEach(bytes ->
                    array.add(isText ? bytes.toUtf8() : Base64.getEncoder().encodeToString(bytes.toArray())));
        } else {
            row.put(name, (Long) value);
        }
        return row;
    }

    /** Replaces control characters, and those that change the direction of text, by their escapes in JSON. */
    static String printable(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
    }

    void table(List<ObjectNode> rows, String... columns) {
        if (isJson) {
            rows.forEach(this::line);
            return;
        }
        List<List<String>> lines = new ArrayList<>();
        lines.add(Stream.of(columns).map(name -> name.toUpperCase(Locale.ROOT)).toList());
        rows.forEach(row -> lines.add(
                Stream.of(columns).map(name -> cell(row, name).orElse("-")).toList()));
        int[] widths = new int[columns.length];
        lines.forEach(line -> Arrays.setAll(
                widths,
                i -> Math.max(widths[i], Math.min(MAX_COLUMN_WIDTH, line.get(i).length()))));
        for (List<String> line : lines) {
            StringBuilder text = new StringBuilder(line.getFirst());
            for (int i = 1; i < columns.length; i++) {
                text.append(" "
                                .repeat(2
                                        + Math.max(
                                                0,
                                                widths[i - 1] - line.get(i - 1).length())))
                        .append(line.get(i));
            }
            out.println(text);
        }
    }

    /** Prints one row without a heading. JSON has all fields, and text has the named ones that are present. */
    void line(ObjectNode row, String... columns) {
        out.println(isJson ? printable(row.toString()) : String.join("  ", cells(row, columns)));
    }

    /** Whether the reader has closed the output, as {@code head} does. */
    boolean isClosed() {
        return out.checkError();
    }

    private static List<String> cells(ObjectNode row, String... columns) {
        return Stream.of(columns).flatMap(name -> cell(row, name).stream()).toList();
    }

    private static Optional<String> cell(ObjectNode row, String name) {
        return Optional.ofNullable(row.get(name))
                .map(Output::text)
                .or(() -> Optional.ofNullable(row.get(name + BASE64)).map(value -> "base64:" + text(value)))
                .map(Output::printable);
    }

    private static String text(JsonNode value) {
        return value.isString() ? value.asString() : value.toString();
    }
}
