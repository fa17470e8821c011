package io.fluxgossip.node.shard;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.model.Bytes;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry that a {@link Candidate} owns in the topic of its shards. Its key is the candidate's id, and its value is
 * the text {@code active|joining overlaps item,item,... member}. Later versions have to read and write this format.
 *
 * <p>A <i>legacy</i> candidate, which is one of an earlier version, has only ids as items, and ignores those that it
 * does not know. So all that it lacks is stored in further items: {@code ~phase:round:view:claim}, {@code !request} for
 * a notice, and {@code #hash} for a row that is stopping. A <i>request</i> is the id of a candidate and its round.
 *
 * @param member the name of the candidate's node
 * @param overlaps how often it has found that a legacy candidate may have run its work too
 * @param round how often it has asked the others for its rows
 * @param view a hash of the active candidates that it knows; 0 while it has no request to answer
 * @param claim when it has started a singleton, which it keeps until it sets this to 0 again
 * @param yieldedTo the requests that it has answered, and the ids of the legacy candidates whose rows it does not run
 * @param marks its {@linkplain #notice notices} and the rows that are {@linkplain #stopping stopping}
 */
record Candidacy(
        String member,
        Phase phase,
        boolean isLegacy,
        int overlaps,
        int round,
        long view,
        long claim,
        Set<String> yieldedTo,
        Set<String> marks) {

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

    /** Returns the mark for a candidate whose rows this one may have run while that one ran them too. */
    static String notice(String id, int round) {
        return "!" + request(id, round);
    }

    /** Returns the mark for a row that this candidate still runs, although it belongs to another one. */
    static String stopping(long rowHash) {
        return "#" + Integer.toHexString((int) rowHash);
    }

    /** Whether this candidate starts none of the rows of another one, and lists all of them that it still runs. */
    boolean hasYieldedTo(String id, int itsRound) {
        return phase == Phase.LEAVING || yieldedTo.contains(isLegacy ? id : request(id, itsRound));
    }

    boolean mayStillRun(long rowHash) {
        return claim != 0 || (!marks.isEmpty() && marks.contains(stopping(rowHash)));
    }

    Candidacy withoutAnswers() {
        return new Candidacy(member, phase, isLegacy, overlaps, round, 0, claim, Set.of(), marks);
    }

    Assignment.Seat seat() {
        return new Assignment.Seat(member, phase.isActive(), phase == Phase.RESTING, isLegacy, claim);
    }

    private Bytes encode() {
        Set<String> items = new TreeSet<>(yieldedTo);
        items.add("~" + phase + ":" + round + ":" + Long.toHexString(view) + ":" + claim);
        items.addAll(marks);
        String state = phase.isActive() ? "active" : "joining";
        return Bytes.utf8(String.join(" ", state, Integer.toString(overlaps), String.join(",", items), member));
    }

    private static Candidacy decode(Bytes bytes) {
        String[] fields = bytes.toUtf8().split(" ", 4);
        String legacy = fields[0].equals("active") ? "~SETTLED:0:0:0" : "~JOINING:0:0:0";
        String[] items = fields[2].split(",", -1);
        Set<String> extension = itemsOf(items, "~");
        String[] parts = extension.stream().findFirst().orElse(legacy).split(":", -1);
        return new Candidacy(
                fields[3],
                Phase.valueOf(parts[0].substring(1)),
                extension.isEmpty(),
                Integer.parseInt(fields[1]),
                Integer.parseInt(parts[1]),
                Long.parseUnsignedLong(parts[2], 16),
                Long.parseLong(parts[3]),
                itemsOf(items, "0123456789abcdef"),
                itemsOf(items, "!#"));
    }

    private static Set<String> itemsOf(String[] items, String initials) {
        return Stream.of(items)
                .filter(item -> !item.isEmpty() && initials.indexOf(item.charAt(0)) >= 0)
                .collect(Collectors.toSet());
    }
}
