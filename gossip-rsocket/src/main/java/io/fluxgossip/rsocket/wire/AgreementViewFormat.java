package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.message.AgreementView;

/**
 * Encodes and decodes an {@link AgreementView} in protobuf: the members that, as far as the sender knows, hold the same
 * state of a topic as the sender.
 */
final class AgreementViewFormat {

    /** A hash of the sender's list of members; {@code roster} in the proto file. */
    private static final int VIEW = 1 << Tags.SHIFT | Tags.FIXED64;

    /** Set if all members hold the state; the bit set is empty then. */
    private static final int ALL = 2 << Tags.SHIFT | Tags.VARINT;

    /** A bit set with one bit for each member, in ascending order of the members. */
    private static final int PLACES = 3 << Tags.SHIFT | Tags.LENGTH;

    /** How many more times the request for agreement is passed on. */
    private static final int INTEREST = 4 << Tags.SHIFT | Tags.VARINT;

    private AgreementViewFormat() {}

    /** Writes the view as a nested message; writes nothing for {@link AgreementView#NONE}. */
    static FieldWriter write(int tag, AgreementView holders, FieldWriter out) {
        return holders.equals(AgreementView.NONE) ? out : out.nested(tag, holders, AgreementViewFormat::write);
    }

    private static void write(AgreementView holders, FieldWriter out) {
        out.fixed64(VIEW, holders.view())
                .flag(ALL, holders.all())
                .bytes(PLACES, holders.places())
                .number(INTEREST, holders.interest());
    }

    static AgreementView read(FieldReader in) {
        long view = 0;
        int interest = 0;
        boolean all = false;
        Bytes memberBits = Bytes.EMPTY;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case VIEW -> view = in.hash();
                case ALL -> all = in.flag();
                case PLACES -> memberBits = in.bytes();
                case INTEREST -> interest = in.intNumber("interest in holders");
                default -> in.skip(tag);
            }
        }
        if (all && memberBits.size() > 0) {
            throw in.malformed("a bit set of members, although the flag for all members is set");
        }
        if (interest > AgreementView.MAX_INTEREST) {
            throw in.malformed("an interest of " + interest + " in holders, limit " + AgreementView.MAX_INTEREST);
        }
        return new AgreementView(view, interest, all, memberBits);
    }
}
