package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Absence;
import io.fluxgossip.protocol.message.Beat;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes {@link PiggybackedUpdates} in protobuf: the membership data that each exchange and its answer
 * carry. It has a hash and the number of all member states that the sender holds, the states that the receiver may not
 * know, heartbeat counters, and absences (for how long the sender has missed a node).
 */
final class PiggybackedUpdatesFormat {

    // Fields of PiggybackedUpdates
    private static final int FINGERPRINT = 1 << Tags.SHIFT | Tags.FIXED64;
    private static final int SIZE = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int NEWS = 3 << Tags.SHIFT | Tags.LENGTH;
    private static final int BEATS = 4 << Tags.SHIFT | Tags.LENGTH;
    private static final int ABSENCES = 5 << Tags.SHIFT | Tags.LENGTH;

    // Fields of both Beat and Absence. COUNT is a number of heartbeats or of milliseconds.
    private static final int NAME = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int GENERATION = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int COUNT = 3 << Tags.SHIFT | Tags.VARINT;

    private PiggybackedUpdatesFormat() {}

    /**
     * Writes the updates as a nested message. Writes nothing for {@link PiggybackedUpdates#NONE}, which a node sends if
     * it takes no part in membership.
     */
    static void writeUnlessNone(int tag, PiggybackedUpdates memberUpdates, FieldWriter out) {
        if (!memberUpdates.equals(PiggybackedUpdates.NONE)) {
            out.nested(tag, memberUpdates, PiggybackedUpdatesFormat::write);
        }
    }

    private static void write(PiggybackedUpdates memberUpdates, FieldWriter out) {
        out.fixed64(FINGERPRINT, memberUpdates.fingerprint()).number(SIZE, memberUpdates.size());
        for (MemberState memberState : memberUpdates.news()) {
            out.nested(NEWS, memberState, MemberStateFormat::write);
        }
        for (Beat beat : memberUpdates.beats()) {
            out.nested(BEATS, beat.member(), beat.count(), PiggybackedUpdatesFormat::writeMemberWithNumber);
        }
        for (Absence absence : memberUpdates.absences()) {
            out.nested(ABSENCES, absence.member(), absence.millis(), PiggybackedUpdatesFormat::writeMemberWithNumber);
        }
    }

    private static void writeMemberWithNumber(NodeId member, long number, FieldWriter out) {
        out.text(NAME, member.name()).number(GENERATION, member.generation()).number(COUNT, number);
    }

    private static Absence readAbsence(FieldReader in) {
        return readMemberWithNumber(in, "duration of an absence", Absence::new);
    }

    private static Beat readBeat(FieldReader in) {
        return readMemberWithNumber(in, "count of heartbeats", (member, beats) -> {
            if (beats == 0) {
                throw in.malformed("no count of heartbeats");
            }
            return new Beat(member, beats);
        });
    }

    /** Reads a member and one number about it. {@code what} names the number in error messages. */
    private static <T> T readMemberWithNumber(FieldReader in, String what, BiFunction<NodeId, Long, T> factory) {
        String name = null;
        long generation = 0;
        long count = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case NAME -> name = in.name("name of a member", NodeId.MAX_NAME_BYTES);
                case GENERATION -> generation = in.number("generation of a member");
                case COUNT -> count = in.number(what);
                default -> in.skip(tag);
            }
        }
        return factory.apply(new NodeId(in.required("name of a member", name), generation), count);
    }

    /**
     * Reads the updates, which may occur only once in a message.
     *
     * @param previous the updates that were already read from the enclosing message; null if there are none
     */
    static PiggybackedUpdates readOnce(@Nullable PiggybackedUpdates previous, FieldReader in) {
        if (previous != null) {
            throw in.malformed("a second list of member states, where there may be one");
        }
        return in.nested(PiggybackedUpdatesFormat::read);
    }

    private static PiggybackedUpdates read(FieldReader in) {
        long fingerprint = 0;
        int size = 0;
        List<MemberState> news = new ArrayList<>();
        List<Beat> beats = new ArrayList<>();
        List<Absence> absences = new ArrayList<>();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case FINGERPRINT -> fingerprint = in.hash();
                case SIZE -> size = in.intNumber("number of member states");
                case NEWS -> news.add(in.nested(MemberStateFormat::read));
                case ABSENCES -> absences.add(in.nested(PiggybackedUpdatesFormat::readAbsence));
                case BEATS -> beats.add(in.nested(PiggybackedUpdatesFormat::readBeat));
                default -> in.skip(tag);
            }
        }
        return new PiggybackedUpdates(fingerprint, size, news, beats, absences);
    }
}
