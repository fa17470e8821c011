package io.fluxgossip.examples.maelstrom;

import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A message between two nodes on one connection.
 *
 * @param src the name of the node that sent it
 * @param link the name of the connection, chosen by the node that opened it; empty in answers
 */
record Letter(String src, Kind kind, String link, JsonNode body) {

    /** The kinds of letter, each with the {@code type} in its body. */
    enum Kind {
        /** A message without an answer. */
        NOTICE("gossip"),
        /** A request. */
        QUESTION("gossip_ask"),
        /** A request for the next piece of an answer. */
        MORE("gossip_more"),
        /** An answer, or one piece of it. */
        ANSWER("gossip_ok"),
        /** The connection is closed. */
        CLOSE("gossip_close");

        private final String type;

        Kind(String type) {
            this.type = type;
        }

        String type() {
            return type;
        }
    }

    /** Returns the letter in a message, or empty if the message is from a client. */
    static Optional<Letter> in(Envelope message) {
        JsonNode body = message.body();
        return Stream.of(Kind.values())
                .filter(kind -> kind.type().equals(message.type()))
                .findFirst()
                .map(kind -> new Letter(message.src(), kind, body.path("link").stringValue(""), body));
    }

    /** The number of this request, unique for its sender. */
    long number() {
        return body.path("msg_id").asLong(0);
    }

    /** The number of the request that this letter answers. */
    long inReplyTo() {
        return body.path("in_reply_to").asLong(0);
    }

    /** The number of the original request whose next piece this letter requests. */
    long moreOf() {
        return body.path("of").asLong(0);
    }

    /** The frame in Base64; empty in the answer that marks the end of the pieces. */
    String frame() {
        return body.path("frame").stringValue("");
    }
}
