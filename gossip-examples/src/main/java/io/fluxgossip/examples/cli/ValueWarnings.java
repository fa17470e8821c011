package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.internal.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Finds signs that the members will not be able to read a value that a command writes. */
final class ValueWarnings {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final Pattern ONE_LINE = Pattern.compile("[^\\r\\n]*+[\\r\\n]*+");

    private ValueWarnings() {}

    /**
     * Returns how a value differs in its form from the one that it replaces; empty if it does not.
     *
     * @param previous null if the key has no value
     */
    static Optional<String> mismatchOf(@Nullable Bytes previous, Bytes value) {
        if (previous != null && isClearlyJson(previous)) {
            return whyNotJson(value).map(cause -> "the previous value is JSON and the new one is not: " + cause);
        }
        return previous != null && isUtf8(previous) && !isUtf8(value)
                ? Optional.of("the previous value is text in UTF-8 and the new one is not; save the file as UTF-8")
                : Optional.empty();
    }

    /** Returns the parts of a value that were probably added by an editor or a shell. */
    static List<String> of(Bytes value) {
        List<String> warnings = new ArrayList<>();
        String text = value.toUtf8();
        Optional<String> whyNotJson = whyNotJson(value);
        boolean isOneLine = isUtf8(value) && ONE_LINE.matcher(text).matches();
        // A member's Jackson skips the mark, but its codec for text keeps it.
        if (isOneLine && whyNotJson.isPresent() && text.startsWith(BYTE_ORDER_MARK)) {
            warnings.add("the value begins with a byte order mark, which is part of it; save the file without one");
        }
        boolean isDocument =
                whyNotJson.isEmpty() && JSON.readTree(value.toArray()).isContainer();
        if (isOneLine && !isDocument && (text.endsWith("\n") || text.endsWith("\r"))) {
            warnings.add("the value ends with a line end, which is part of it; use printf instead of echo");
        }
        return warnings;
    }

    /** A bare number or {@code null} is valid JSON too, but may as well be text. A boolean is usually a flag. */
    private static boolean isClearlyJson(Bytes value) {
        if (whyNotJson(value).isPresent()) {
            return false;
        }
        JsonNode tree = JSON.readTree(value.toArray());
        return tree.isContainer() || tree.isString() || tree.isBoolean();
    }

    private static boolean isUtf8(Bytes value) {
        return Bytes.utf8(value.toUtf8()).equals(value);
    }

    private static Optional<String> whyNotJson(Bytes value) {
        try {
            return JSON.readTree(value.toArray()).isMissingNode() ? Optional.of("it is empty") : Optional.empty();
        } catch (JacksonException wrong) {
            String line = wrong.getLocation() == null
                    ? ""
                    : " (line " + wrong.getLocation().getLineNr() + ")";
            return Optional.of(Names.onOneLine(wrong.getOriginalMessage()) + line);
        }
    }
}
