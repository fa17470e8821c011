package io.fluxgossip.examples.maelstrom;

import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The requests of clients that a node answers. */
interface Service {

    /**
     * Fulfils a request, when subscribed to.
     *
     * @return emits the body of the answer, without its type; fails with a {@link RequestRefusedException} if the
     *     request is unsupported or invalid
     */
    Mono<ObjectNode> fulfil(String type, JsonNode request);

    /** Returns the error for an unsupported type of request. */
    static RequestRefusedException unknown(String type) {
        return new RequestRefusedException(ErrorCode.NOT_SUPPORTED, "'" + type + "' is not a supported request");
    }

    static RequestRefusedException malformed(String why) {
        return new RequestRefusedException(ErrorCode.MALFORMED_REQUEST, why);
    }
}
