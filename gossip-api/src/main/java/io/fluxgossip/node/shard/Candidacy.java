package io.fluxgossip.node.shard;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.model.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry that a {@link Candidate} owns in the topic of its shards. Its key is the candidate's id, and its value is
 * the text {@code active|joining overlaps item,item,... member}. Later versions have to read and write this format.
 *
 * <p>A <i>plain</i> candidate, which is one of an earlier version, has only ids as items, and ignores those that it
 * does not know. So all that it lacks is stored in further items: {@code ~phase:round:view:claim}, {@code !request} for
 * a notice, and {@code #hash} for a row that is stopping. A <i>request</i> is the id of a candidate and its round.
 *
 * @param member the name of the candidate's node
 * @param overlaps how often it has found that a plain candidate may have run its work too
 * @param round how often it has asked the others for its rows
 * @param view a hash of the active candidates that it knows; 0 while it has no request to answer
 * @param claim when it has started a singleton, which it keeps until it sets this to 0 again
 * @param yieldedTo the requests that it has answered, and the ids of the plain candidates whose rows it does not run
 * @param notices the last requests of the candidates whose rows it may have run while those ran them too
 * @param stopping the lower halves of the hashes of the rows that it still runs, although they belong to others
 */
record Candidacy(
        String member,
        Phase phase,
        boolean isPlain,
        int overlaps,
        int round,
        long view,
        long claim,
        Set<String> yieldedTo,
        Set<String> notices,
        Set<Integer> stopping) {

    /** The name of a topic has 255 bytes at most, including the prefix. */
    static final int MAX_NAME_BYTES = 248;

    static final String TOPIC_PREFIX = "shards/";

    private static final Codec<Candidacy> CODEC =
            new Codecs.Functions<>("candidacy", Candidacy::encode, Candidacy::decode);

    /** The phases of {@link Coordination}. Their names are part of the format. */
    enum Phase {
        JOINING,
        ASKING,
        SETTLED,
        RESTING,
        LEAVING;

        /** Whether rows are assigned to the candidate. */
        boolean isActive() {
            return this == ASKING || this == SETTLED;
        }
    }

    static TopicSpec<String, Candidacy> topicOf(String name) {
        return TopicSpec.of(TOPIC_PREFIX + name, Codec.utf8(), CODEC);
    }

    static String request(String id, int round) {
        return id + "." + round;
    }

    /** Whether this candidate starts none of the rows of another one, and lists all of them that it still runs. */
    boolean hasYieldedTo(String id, int itsRound) {
        return phase == Phase.LEAVING || yieldedTo.contains(isPlain ? id : request(id, itsRound));
    }

    boolean mayStillRun(long rowHash) {
        return claim != 0 || stopping.contains((int) rowHash);
    }

    Candidacy withoutAnswers() {
        return new Candidacy(member, phase, isPlain, overlaps, round, 0, claim, Set.of(), notices, stopping);
    }

    Assignment.Seat seat() {
        return new Assignment.Seat(member, phase.isActive(), phase == Phase.RESTING, isPlain, claim);
    }

    private Bytes encode() {
        Set<String> items = new TreeSet<>(yieldedTo);
        items.add("~" + phase + ":" + round + ":" + Long.toHexString(view) + ":" + claim);
        notices.forEach(request -> items.add("!" + request));
        stopping.forEach(hash -> items.add("#" + Integer.toHexString(hash)));
        String state = phase.isActive() ? "active" : "joining";
        return Bytes.utf8(String.join(" ", state, Integer.toString(overlaps), String.join(",", items), member));
    }

    private static Candidacy decode(Bytes bytes) {
        String[] fields = bytes.toUtf8().split(" ", 4);
        List<String> items = List.of(fields[2].split(",", -1));
        Optional<String> extension = withPrefix(items, "~").findFirst();
        String[] parts = extension
                .orElse(fields[0].equals("active") ? "SETTLED:0:0:0" : "JOINING:0:0:0")
                .split(":", -1);
        return new Candidacy(
                fields[3],
                Phase.valueOf(parts[0]),
                extension.isEmpty(),
                Integer.parseInt(fields[1]),
                Integer.parseInt(parts[1]),
                Long.parseUnsignedLong(parts[2], 16),
                Long.parseLong(parts[3]),
                items.stream()
                        .filter(item -> !item.isEmpty() && Character.isLetterOrDigit(item.charAt(0)))
                        .collect(Collectors.toSet()),
                withPrefix(items, "!").collect(Collectors.toSet()),
                withPrefix(items, "#")
                        .map(hash -> Integer.parseUnsignedInt(hash, 16))
                        .collect(Collectors.toSet()));
    }

    private static Stream<String> withPrefix(List<String> items, String prefix) {
        return items.stream().filter(item -> item.startsWith(prefix)).map(item -> item.substring(prefix.length()));
    }
}
