package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame.Tell;
import io.fluxgossip.rsocket.wire.Frame.Unknown;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Encodes and decodes the protobuf {@code Envelope}, the outermost message of every {@link Frame}. An envelope has
 * exactly one nested message, whose field number identifies the kind of the frame. A message of the protocol core is
 * wrapped in a {@link Tell}; the frames of the handshake and refusals are not.
 */
final class EnvelopeFormat {

    /** All kinds, in the order of their field numbers, so that the index of each is its number minus 1. */
    private static final List<Kind<?>> KINDS = List.of(
            message(1, Message.Push.class, PushFormat::write, PushFormat::read),
            message(2, Message.Exchange.class, ExchangeFormat::write, ExchangeFormat::read),
            message(3, Message.Answer.class, AnswerFormat::write, AnswerFormat::read),
            message(4, Message.StateRequest.class, StateRequestFormat::write, StateRequestFormat::read),
            message(5, Message.State.class, StateFormat::write, StateFormat::read),
            new Kind<>(6, Frame.Greeting.class, HelloFormat::writeGreeting, HelloFormat::readGreeting),
            new Kind<>(7, Frame.Welcome.class, HelloFormat::writeWelcome, HelloFormat::readWelcome),
            new Kind<>(8, Frame.Refusal.class, RefusalFormat::write, RefusalFormat::read),
            message(9, Message.Announce.class, AnnounceFormat::write, AnnounceFormat::read),
            message(10, Message.Prune.class, PruneFormat::write, PruneFormat::read),
            message(
                    11,
                    Message.PingReq.class,
                    (request, out) -> NodeIdFormat.write(request.target(), out),
                    in -> new Message.PingReq(NodeIdFormat.read(in))),
            message(
                    12,
                    Message.IndirectAck.class,
                    (ack, out) -> NodeIdFormat.write(ack.target(), out),
                    in -> new Message.IndirectAck(NodeIdFormat.read(in))),
            message(13, Message.SketchRequest.class, SketchFormat::writeRequest, SketchFormat::readRequest),
            message(14, Message.Symbols.class, SketchFormat::writePiece, SketchFormat::readPiece),
            message(
                    15,
                    Message.StateSketchRequest.class,
                    SketchFormat::writeStateRequest,
                    SketchFormat::readStateRequest),
            message(16, Message.StateSymbols.class, SketchFormat::writeStatePiece, SketchFormat::readStatePiece),
            new Kind<>(17, Frame.Challenge.class, ChallengeFormat::write, ChallengeFormat::read),
            new Kind<>(18, Frame.Proof.class, ProofFormat::write, ProofFormat::read),
            message(19, Message.ReceiptRequest.class, ReceiptFormat::writeRequest, ReceiptFormat::readRequest),
            message(20, Message.ReceiptAnswer.class, ReceiptFormat::writeAnswer, ReceiptFormat::readAnswer));

    private static final Map<Class<?>, Kind<?>> BY_TYPE =
            KINDS.stream().collect(Collectors.toUnmodifiableMap(Kind::type, Function.identity()));

    private EnvelopeFormat() {}

    /**
     * One kind of frame: its field number in the envelope, the class of its content, and how that is written and read.
     */
    private record Kind<T>(
            int number, Class<T> type, FieldWriter.Encoder<T> encoder, FieldReader.Parser<? extends Frame> parser) {
        void write(Object content, FieldWriter out) {
            out.nested(number << Tags.SHIFT | Tags.LENGTH, type.cast(content), encoder);
        }
    }

    /** Returns the kind for a message of the protocol core. */
    private static <M extends Message> Kind<M> message(
            int number, Class<M> type, FieldWriter.Encoder<M> encoder, FieldReader.Parser<M> parser) {
        return new Kind<>(number, type, encoder, in -> new Tell(parser.read(in)));
    }

    static void write(Frame frame, FieldWriter out) {
        if (frame instanceof Unknown unknown) {
            throw new IllegalArgumentException(
                    "a frame of unknown kind " + unknown.fieldNumber() + " cannot be written");
        }
        Object content = frame instanceof Tell wrapper ? wrapper.message() : frame;
        Objects.requireNonNull(BY_TYPE.get(content.getClass()), "not in KINDS").write(content, out);
    }

    /**
     * Reads an envelope. If it has only nested messages of unknown kinds, returns an {@link Unknown} with the number of
     * the first one.
     */
    static Frame read(FieldReader in) {
        Frame frame = null;
        int firstUnknownNumber = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            int number = Tags.type(tag) == Tags.LENGTH ? Tags.number(tag) : 0;
            boolean isUnknownField = number == 0 || number > KINDS.size();
            if (isUnknownField) {
                if (firstUnknownNumber == 0) {
                    firstUnknownNumber = number;
                }
                in.skip(tag);
            } else if (frame == null) {
                frame = in.nested(KINDS.get(number - 1).parser());
            } else {
                throw in.malformed("a second kind, where there may be one");
            }
        }
        if (frame == null && firstUnknownNumber == 0) {
            throw in.malformed("an envelope without content");
        }
        return frame == null ? new Unknown(firstUnknownNumber) : frame;
    }
}
