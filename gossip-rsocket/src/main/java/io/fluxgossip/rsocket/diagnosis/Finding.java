package io.fluxgossip.rsocket.diagnosis;

import io.fluxgossip.model.internal.Names;

/**
 * One result of an examination.
 *
 * @param text description in one line. Control characters are replaced by spaces, since parts of it come from the peer
 */
public record Finding(Kind kind, String text) {

    /** The subject of a finding. */
    public enum Kind {
        /** A node answers. The text has its name, its generation and its address. */
        NODE(false),
        /** The text has the median time of a request and its answer. */
        ROUND_TRIP(false),
        /** The node uses another version of the protocol, which is compatible. */
        PROTOCOL(false),
        /** The clocks of the two sides differ by more than a second. */
        CLOCK(true),
        /** The node's certificate expires soon. */
        CERTIFICATE(true),
        /** The host name cannot be resolved. */
        UNRESOLVED(true),
        /** Nothing listens on the port, or there is no route to the host. */
        UNREACHABLE(true),
        /** The connection times out, the server does not answer like a node, or large requests get no answer. */
        SILENT(true),
        /** A server answers with another protocol, such as HTTP. */
        FOREIGN(true),
        /** One of the two sides refuses the other. */
        REFUSED(true);

        private final boolean wrong;

        Kind(boolean wrong) {
            this.wrong = wrong;
        }

        /** Whether a finding of this kind is a problem, and not just information. */
        public boolean isWrong() {
            return wrong;
        }
    }

    public Finding {
        text = Names.onOneLine(text);
    }
}
