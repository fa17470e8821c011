package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.rsocket.wire.Frame.Greeting;
import io.fluxgossip.rsocket.wire.Frame.Welcome;
import java.util.function.BiFunction;

/**
 * Encodes and decodes a {@link Hello} in protobuf, with which a node states its cluster, its protocol version and its
 * identity. The {@link Greeting} of the connecting node and the {@link Welcome} that answers it have the same fields.
 */
final class HelloFormat {

    private static final int CLUSTER = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int PROTOCOL = 2 << Tags.SHIFT | Tags.VARINT;

    /** The member state of the sender itself. */
    private static final int SPEAKER = 3 << Tags.SHIFT | Tags.LENGTH;

    /** The random bytes with which the peer verifies the sender's earlier challenge; absent without a cluster key. */
    private static final int OPENING = 4 << Tags.SHIFT | Tags.LENGTH;

    private static final int MAX_MESSAGE_BYTES = 5 << Tags.SHIFT | Tags.VARINT;

    private static final int SEARCH = 6 << Tags.SHIFT | Tags.LENGTH;

    private HelloFormat() {}

    static void writeGreeting(Greeting greeting, FieldWriter out) {
        write(greeting.hello(), greeting.opening(), out);
    }

    static void writeWelcome(Welcome welcome, FieldWriter out) {
        write(welcome.hello(), welcome.opening(), out);
    }

    private static void write(Hello hello, Bytes opening, FieldWriter out) {
        out.text(CLUSTER, hello.cluster())
                .number(PROTOCOL, hello.protocol())
                .nested(SPEAKER, hello.speaker(), MemberStateFormat::write)
                .bytes(OPENING, opening)
                .number(MAX_MESSAGE_BYTES, hello.maxMessageBytes())
                .bytes(SEARCH, hello.search());
    }

    static Greeting readGreeting(FieldReader in) {
        return read(in, Greeting::new);
    }

    static Welcome readWelcome(FieldReader in) {
        return read(in, Welcome::new);
    }

    private static <T> T read(FieldReader in, BiFunction<Hello, Bytes, T> factory) {
        String cluster = "";
        int protocol = 0;
        MemberState speaker = null;
        Bytes opening = Bytes.EMPTY;
        int maxMessageBytes = 0;
        Bytes search = Bytes.EMPTY;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case CLUSTER -> cluster = in.text("name of the cluster", Hello.MAX_CLUSTER_BYTES);
                case PROTOCOL -> protocol = in.intNumber("protocol version");
                case SPEAKER -> speaker = in.nested(MemberStateFormat::read);
                case OPENING -> opening = in.bytes();
                case MAX_MESSAGE_BYTES -> maxMessageBytes = in.intNumber("largest message");
                case SEARCH -> search = in.bytes();
                default -> in.skip(tag);
            }
        }
        MemberState sender = in.required("node that speaks", speaker);
        return factory.apply(new Hello(cluster, protocol, sender, maxMessageBytes, search), opening);
    }
}
