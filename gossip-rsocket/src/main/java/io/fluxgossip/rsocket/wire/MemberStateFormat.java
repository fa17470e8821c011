package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.MemberState.Phase;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a {@link MemberState} in protobuf: a report about one member, with its status, address, tags,
 * phase and capabilities. The name and generation of the reporting node are included only if it is not the member
 * itself.
 */
final class MemberStateFormat {

    // Fields of MemberState
    private static final int NAME = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int GENERATION = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int INCARNATION = 3 << Tags.SHIFT | Tags.VARINT;
    private static final int STATE = 4 << Tags.SHIFT | Tags.VARINT;
    private static final int REPORTER_NAME = 5 << Tags.SHIFT | Tags.LENGTH;
    private static final int REPORTER_GENERATION = 6 << Tags.SHIFT | Tags.VARINT;
    private static final int ADDRESS = 7 << Tags.SHIFT | Tags.LENGTH;
    private static final int TAGS = 8 << Tags.SHIFT | Tags.LENGTH;
    private static final int PHASE = 9 << Tags.SHIFT | Tags.VARINT;
    private static final int CAPABILITIES = 10 << Tags.SHIFT | Tags.VARINT;

    // Fields of Tag
    private static final int KEY = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int VALUE = 2 << Tags.SHIFT | Tags.LENGTH;

    private MemberStateFormat() {}

    static void write(MemberState memberState, FieldWriter out) {
        NodeId member = memberState.member();
        NodeId reporter = memberState.by();
        out.text(NAME, member.name())
                .number(GENERATION, member.generation())
                .number(INCARNATION, memberState.incarnation())
                .number(STATE, wireNumber(memberState.state()));
        if (!reporter.equals(member)) {
            out.text(REPORTER_NAME, reporter.name()).number(REPORTER_GENERATION, reporter.generation());
        }
        out.text(ADDRESS, memberState.address());
        for (Map.Entry<String, String> tag : memberState.tags().entrySet()) {
            out.nested(TAGS, tag, MemberStateFormat::writeTag);
        }
        out.number(PHASE, wireNumber(memberState.phase())).number(CAPABILITIES, memberState.capabilities());
    }

    private static void writeTag(Map.Entry<String, String> tag, FieldWriter out) {
        out.text(KEY, tag.getKey()).text(VALUE, tag.getValue());
    }

    static MemberState read(FieldReader in) {
        String name = null;
        long generation = 0;
        long incarnation = 0;
        MemberStatus state = MemberStatus.ALIVE;
        String reporterName = null;
        long reporterGeneration = 0;
        String address = "";
        Map<String, String> tags = Map.of();
        Phase phase = Phase.JOINED;
        long capabilities = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case NAME -> name = in.name("name of a member", NodeId.MAX_NAME_BYTES);
                case GENERATION -> generation = in.number("generation of a member");
                case INCARNATION -> incarnation = in.number("incarnation of a member");
                case STATE -> state = readStatus(in);
                case REPORTER_NAME ->
                    reporterName = in.name("name of the node that judges a member", NodeId.MAX_NAME_BYTES);
                case REPORTER_GENERATION ->
                    reporterGeneration = in.number("generation of the node that judges a member");
                case ADDRESS -> address = in.text("address of a member", MemberState.MAX_ADDRESS_BYTES);
                case TAGS -> tags = withTag(tags, in);
                case PHASE -> phase = readPhase(in);
                case CAPABILITIES -> capabilities = in.number("capabilities of a member");
                default -> in.skip(tag);
            }
        }
        NodeId member = new NodeId(in.required("name of a member", name), generation);
        return new MemberState(
                member,
                incarnation,
                state,
                reporterOf(member, reporterName, reporterGeneration, in),
                address,
                tags,
                phase,
                capabilities);
    }

    /** Returns the node that has made the report, which is the member itself if no name was given. */
    private static NodeId reporterOf(NodeId member, @Nullable String name, long generation, FieldReader in) {
        if (name != null) {
            return new NodeId(name, generation);
        }
        if (generation != 0) {
            throw in.malformed("a generation of the node that judges a member without its name");
        }
        return member;
    }

    /**
     * Reads one tag, and returns the map with that tag added. The first tag creates the map, since most member states
     * have none. Key and value are not sanitized, so the error message contains neither.
     */
    private static Map<String, String> withTag(Map<String, String> previous, FieldReader in) {
        String key = "";
        String value = "";
        int outerLimit = in.enterNested();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case KEY -> key = in.text("key of a tag", MemberState.MAX_TAG_BYTES);
                case VALUE -> value = in.text("value of a tag", MemberState.MAX_TAG_BYTES);
                default -> in.skip(tag);
            }
        }
        in.leaveNested(outerLimit);
        Map<String, String> tags = previous.isEmpty() ? new TreeMap<>() : previous;
        if (tags.put(key, value) != null) {
            throw in.malformed("a member has two tags of one key");
        }
        return tags;
    }

    /** Returns the number of a status on the wire, which must not depend on the order of the enum constants. */
    private static int wireNumber(MemberStatus state) {
        return switch (state) {
            case ALIVE -> 0;
            case SUSPECTED -> 1;
            case FAILED -> 2;
            case LEFT -> 3;
        };
    }

    private static MemberStatus readStatus(FieldReader in) {
        int number = in.intNumber("state of a member");
        return switch (number) {
            case 0 -> MemberStatus.ALIVE;
            case 1 -> MemberStatus.SUSPECTED;
            case 2 -> MemberStatus.FAILED;
            case 3 -> MemberStatus.LEFT;
            default -> throw in.malformed("a member is in state " + number + ", known are 0 to 3");
        };
    }

    private static int wireNumber(Phase phase) {
        return switch (phase) {
            case JOINED -> 0;
            case JOINING -> 1;
            case LEAVING -> 2;
        };
    }

    /** Reads a phase. A number that this version does not know is read as {@code JOINED}. */
    private static Phase readPhase(FieldReader in) {
        return switch (in.intNumber("phase of a member")) {
            case 1 -> Phase.JOINING;
            case 2 -> Phase.LEAVING;
            default -> Phase.JOINED;
        };
    }
}
