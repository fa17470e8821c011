package io.fluxgossip.examples.cli;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A parsed command for a node. */
record NodeRequest(Verb verb, WriteOptions options, List<String> arguments) {

    /** Matches topic, key and value. The value is everything after the space that follows the key, including spaces. */
    private static final Pattern PUT = Pattern.compile("(\\S+)\\s+(\\S+)\\s(.*)");

    /** Matches topic and payload; an event has no key. */
    private static final Pattern PUBLISH = Pattern.compile("(\\S+)\\s(.*)");

    NodeRequest {
        arguments = List.copyOf(arguments);
        if (!verb.takes(arguments)) {
            throw new BadLineException("'" + verb.word() + "' must be written as: " + verb.usage());
        }
        options.check(verb);
    }

    static NodeRequest parse(String line) {
        String[] parts = line.stripLeading().split("\\s+", 2);
        Verb verb = Verb.named(parts[0])
                .orElseThrow(() ->
                        new BadLineException("'" + parts[0] + "' is not a command; the commands are " + Verb.usages()));
        String rest = parts.length < 2 ? "" : parts[1];
        boolean writes = verb == Verb.PUBLISH
                || verb == Verb.PUT
                || verb == Verb.REMOVE
                || verb == Verb.ADD
                || verb == Verb.DISCARD;
        WriteOptions.Read read = writes ? WriteOptions.read(rest) : new WriteOptions.Read(WriteOptions.NONE, rest);
        if (verb == Verb.PUBLISH) {
            return new NodeRequest(verb, read.options(), matched(PUBLISH, read.rest()));
        }
        boolean hasValue = verb == Verb.PUT || verb == Verb.ADD || verb == Verb.DISCARD;
        return new NodeRequest(verb, read.options(), hasValue ? matched(PUT, read.rest()) : words(read.rest()));
    }

    private static List<String> matched(Pattern pattern, String rest) {
        Matcher parts = pattern.matcher(rest);
        return parts.matches()
                ? IntStream.rangeClosed(1, parts.groupCount())
                        .mapToObj(parts::group)
                        .toList()
                : List.of();
    }

    private static List<String> words(String rest) {
        return rest.isBlank() ? List.of() : List.of(rest.strip().split("\\s+"));
    }

    String argument(int index) {
        return arguments.get(index);
    }
}
