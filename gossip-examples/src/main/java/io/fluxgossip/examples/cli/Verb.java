package io.fluxgossip.examples.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of a node. */
enum Verb {
    PUT("put T K V", 3, 3),
    REMOVE("remove T K", 2, 2),
    ADD("add T K V", 3, 3),
    DISCARD("discard T K V", 3, 3),
    GET("get T K", 2, 2),
    STATE("state T", 1, 1),
    MODE("mode T sync|async [cluster]", 2, 3),
    MEMBERS("members", 0, 0),
    AGREEMENT("agreement T", 1, 1),
    EXPLAIN("explain T K", 2, 2),
    WATCH("watch T PREFIX", 2, 2),
    PUBLISH("publish T V", 2, 2),
    LEAVE("leave", 0, 0);

    private final String usage;
    private final int minArguments;
    private final int maxArguments;

    Verb(String usage, int minArguments, int maxArguments) {
        this.usage = usage;
        this.minArguments = minArguments;
        this.maxArguments = maxArguments;
    }

    static Optional<Verb> named(String word) {
        return Stream.of(values()).filter(verb -> verb.word().equals(word)).findFirst();
    }

    /** Returns the syntax of all commands. */
    static String usages() {
        return Stream.of(values()).map(verb -> verb.usage).collect(Collectors.joining(", "));
    }

    String word() {
        return usage.split(" ", 2)[0];
    }

    String usage() {
        return usage;
    }

    boolean takes(List<String> arguments) {
        return arguments.size() >= minArguments && arguments.size() <= maxArguments;
    }
}
