package io.fluxgossip.examples.page;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shortens users' text for the page. A character is what a reader sees as one, such as an emoji. */
public final class ShortText {

    private static final int MAX_CHARACTERS = 100;
    private static final Pattern BEGINNING = Pattern.compile("\\X{" + MAX_CHARACTERS + "}");

    private ShortText() {}

    /** Returns the text of a value, or its first 100 characters and three dots. */
    public static String of(Object value) {
        String text = value.toString();
        Matcher beginning = BEGINNING.matcher(text);
        return beginning.lookingAt() && beginning.end() < text.length() ? beginning.group() + "..." : text;
    }

    /** Returns a short text by which the page can compare values: one that was cut ends with a hash of the whole. */
    public static String comparable(Object value) {
        String text = value.toString();
        String shortened = of(text);
        return shortened.equals(text) ? text : shortened + " #" + Integer.toHexString(text.hashCode());
    }
}
