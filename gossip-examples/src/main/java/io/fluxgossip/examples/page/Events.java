package io.fluxgossip.examples.page;

/** Encodes server-sent events. */
final class Events {

    private Events() {}

    /** Encodes an unnamed event. The text must not contain line breaks. */
    static String of(String text) {
        return "data: " + text + "\n\n";
    }

    static String of(String name, String text) {
        return "event: " + name + "\n" + of(text);
    }
}
