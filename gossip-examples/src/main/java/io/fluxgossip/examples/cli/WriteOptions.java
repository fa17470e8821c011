package io.fluxgossip.examples.cli;

import io.fluxgossip.Ack;
import io.fluxgossip.Put;
import io.fluxgossip.To;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The options of {@code put}, {@code remove} and {@code publish}, before the name of the topic. */
record WriteOptions(Map<String, String> given) {

    static final WriteOptions NONE = new WriteOptions(Map.of());

    private static final Set<String> FLAGS = Set.of("--owned", "--if-absent");
    private static final Set<String> WITH_VALUE = Set.of("--ttl", "--if-version", "--ack", "--within", "--to");
    private static final Set<String> EVENT_OPTIONS = Set.of("--to", "--ack", "--within");
    private static final Duration WITHIN = Duration.ofSeconds(2);

    WriteOptions {
        given = Map.copyOf(given);
    }

    /** The parsed options, and the rest of the line. */
    record Read(WriteOptions options, String rest) {}

    static Read read(String line) {
        Map<String, String> given = new LinkedHashMap<>();
        String rest = line;
        while (rest.startsWith("--")) {
            String[] option = splitFirstWord(rest);
            if (FLAGS.contains(option[0])) {
                given.put(option[0], "");
                rest = option[1];
            } else if (WITH_VALUE.contains(option[0])) {
                String[] value = splitFirstWord(option[1]);
                given.put(option[0], value[0]);
                rest = value[1];
            } else {
                throw new BadLineException(
                        "'" + option[0] + "' is not an option of a write; options are --ttl 5m, --owned,"
                                + " --if-absent, --if-version TIMESTAMP, --ack all|holders|N, --within 2s");
            }
        }
        return new Read(new WriteOptions(given), rest);
    }

    /** Refuses options that a command does not support, and values that are read only after the write. */
    void check(Verb verb) {
        if (given.containsKey("--ack")) {
            ack(given.get("--ack"));
        }
        within();
        for (String option : given.keySet()) {
            boolean isPublish = verb == Verb.PUBLISH;
            if (isPublish ? !EVENT_OPTIONS.contains(option) : option.equals("--to")) {
                throw new BadLineException("'" + option + "' is not an option of " + verb.word()
                        + (isPublish ? "; options are --to a,b, --ack all|holders|N, --within 2s" : ""));
            }
            if (!hasEffect(option, verb)) {
                throw new BadLineException("'" + option + "' has no effect on this " + verb.word()
                        + ", so nothing was written; " + remedyFor(option));
            }
        }
    }

    private static String remedyFor(String option) {
        return switch (option) {
            case "--within" -> "add --ack, or leave it out";
            case "--ttl", "--owned" ->
                "leave it out, or use put. The writes to a counter or set end only if its spec is declared expiring(ttl) or owned()";
            default -> "leave it out, or use put";
        };
    }

    private boolean hasEffect(String option, Verb verb) {
        return switch (option) {
            case "--ttl", "--owned", "--if-absent" -> verb == Verb.PUT;
            case "--if-version" -> verb == Verb.PUT || verb == Verb.REMOVE;
            case "--within" -> given.containsKey("--ack");
            default -> true;
        };
    }

    /** The members that receive an event. */
    To recipients() {
        String names = given.get("--to");
        if (names == null) {
            return To.all();
        }
        String[] all = names.split(",", -1);
        return To.members(all[0], Arrays.copyOfRange(all, 1, all.length));
    }

    /** Splits a line into its first word and the rest. */
    private static String[] splitFirstWord(String line) {
        String[] parts = line.split("\\s+", 2);
        return parts.length < 2 ? new String[] {parts[0], ""} : parts;
    }

    /** @param last the version that the key has now; null if it has none */
    Put how(@Nullable Version last) {
        Put.Options how = Put.plain();
        if (given.containsKey("--ttl")) {
            how = how.expiring(duration("--ttl"));
        }
        if (given.containsKey("--owned")) {
            how = how.owned();
        }
        if (given.containsKey("--if-absent")) {
            how = how.ifAbsent();
        }
        Optional<Version> expected = expected(last);
        return expected.isPresent() ? how.ifVersion(expected.get()) : how;
    }

    /**
     * Returns the version that {@code --if-version} requires, which the user gives as its timestamp; empty without that
     * option.
     */
    Optional<Version> expected(@Nullable Version last) {
        String timestamp = given.get("--if-version");
        if (timestamp == null) {
            return Optional.empty();
        }
        if (last == null || !timestamp.equals(Long.toString(last.timestamp()))) {
            throw new BadLineException("the key has " + (last == null ? "no value" : "the version " + last.timestamp())
                    + ", and not " + timestamp + "; nothing was written");
        }
        return Optional.of(last);
    }

    /** Returns the members that must hold the write before the reply; empty without {@code --ack}. */
    Optional<Ack> ack() {
        return Optional.ofNullable(given.get("--ack")).map(WriteOptions::ack);
    }

    private static Ack ack(String word) {
        try {
            return switch (word) {
                case "all" -> Ack.all();
                case "holders" -> Ack.holders();
                default -> Ack.of(Integer.parseInt(word));
            };
        } catch (IllegalArgumentException wrong) {
            throw new BadLineException("--ack must be all, holders or a number of members, was '" + word + "'");
        }
    }

    Duration within() {
        return given.containsKey("--within") ? duration("--within") : WITHIN;
    }

    private Duration duration(String option) {
        try {
            return new Durations().convert(given.getOrDefault(option, ""));
        } catch (RuntimeException wrong) {
            throw new BadLineException(option + ": " + wrong.getMessage());
        }
    }
}
