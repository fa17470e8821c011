package io.fluxgossip.protocol;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.Optional;

/**
 * The text format of modes in the built-in topic: {@code sync 1000 0 direct} with interval and window, {@code adaptive
 * 1000 500 auto} with interval and longest window, or {@code async 200}, in milliseconds. The dissemination may be
 * missing. Further words are ignored; later versions may use them.
 *
 * <p>The text {@code own spec}, or any other with that last word, resets the mode: each node uses that of its own spec.
 */
final class ModeText {

    static final Bytes RESET = Bytes.utf8("own spec");

    private ModeText() {}

    /**
     * Returns the text of a mode.
     *
     * @throws IllegalArgumentException if its topology has no name that other nodes could parse
     */
    static Bytes write(Mode mode) {
        mode.dissemination().ifPresent(ModeText::requireParsable);
        String lastWord =
                mode.dissemination().map(dissemination -> " " + dissemination).orElse("");
        String interval = " " + mode.interval().toMillis();
        return Bytes.utf8(
                switch (mode) {
                    case Mode.Sync sync ->
                        "sync" + interval + " " + sync.window().toMillis() + lastWord;
                    case Mode.Adaptive adaptive ->
                        "adaptive" + interval + " " + adaptive.worstLatency().toMillis() + lastWord;
                    case Mode.Async _ -> "async" + interval + lastWord;
                });
    }

    static boolean isReset(Entry entry) {
        return entry.value() != null && entry.value().toUtf8().endsWith(" spec");
    }

    private static void requireParsable(Dissemination dissemination) {
        Optional<Dissemination> parsed = dissemination(dissemination.toString());
        if (!parsed.equals(Optional.of(dissemination))) {
            throw new IllegalArgumentException("the dissemination " + dissemination
                    + " cannot be sent to other nodes, because its topology is code; switch each node separately,"
                    + " or use a named topology");
        }
    }

    /** Returns the mode of an entry; empty for a tombstone, and for a text that this version cannot parse. */
    static Optional<Mode> read(Entry entry) {
        if (entry.value() == null) {
            return Optional.empty();
        }
        String[] words = entry.value().toUtf8().split(" ", -1);
        try {
            return switch (words[0]) {
                case "sync" -> Optional.of(new Mode.Sync(millis(words[1]), millis(words[2]), disseminationOf(words)));
                case "adaptive" ->
                    Optional.of(new Mode.Adaptive(millis(words[1]), millis(words[2]), disseminationOf(words)));
                case "async" -> Optional.of(new Mode.Async(millis(words[1])));
                default -> Optional.empty();
            };
        } catch (IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the dissemination in the fourth word. If it is missing or unknown, that of the topic applies. */
    private static Optional<Dissemination> disseminationOf(String[] words) {
        return words.length < 4 ? Optional.empty() : dissemination(words[3]);
    }

    private static Optional<Dissemination> dissemination(String text) {
        try {
            return Optional.of(Dissemination.parse(text));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    private static Duration millis(String word) {
        return Duration.ofMillis(Long.parseLong(word));
    }
}
