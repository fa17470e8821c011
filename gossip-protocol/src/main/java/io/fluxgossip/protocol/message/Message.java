package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message from one node to another. The kinds are grouped by how they travel:
 *
 * <ul>
 *   <li>A {@link Notice} is sent fire-and-forget.
 *   <li>An {@link Exchange} gets one {@link Answer}: request-response.
 *   <li>A {@link Request} gets a stream of {@link Piece}s: request-stream.
 * </ul>
 *
 * <p>Several messages contain a <i>digest</i>, which has a <i>watermark</i> for each origin: the timestamp up to which
 * a node holds all writes of that origin. A <i>sketch</i> is a compact encoding for finding the differences between two
 * sets; see {@link CodedSymbol}.
 */
public sealed interface Message {

    /**
     * A message that the receiver only has to apply, without returning a response: a notice, or a response to one of
     * its own requests.
     */
    sealed interface News extends Message permits Notice, Answer, Piece {}

    /** A message that is sent fire-and-forget: the transport does not wait for a response. */
    sealed interface Notice extends News
            permits Push, Announce, Prune, PingReq, IndirectAck, ReceiptRequest, ReceiptAnswer {}

    /** A request that is answered by a stream of {@link Piece}s, as fast as the requesting node consumes them. */
    sealed interface Request extends Message permits StateRequest, SketchRequest, StateSketchRequest {
        /** Returns the name of the topic. */
        String topic();
    }

    /** One element of the stream that answers a {@link Request}. The requesting node may cancel the stream early. */
    sealed interface Piece extends News permits State, Symbols, StateSymbols {
        /** Returns the name of the topic. */
        String topic();

        /** Whether this is the last piece of the stream. */
        boolean last();
    }

    /**
     * Sends entries that the peer has not requested: an update in sync mode, or entries that an exchange has shown the
     * peer to lack.
     *
     * @param hops number of connections that the newest entry has travelled, including this one; 0 if unknown
     * @param isForRelay whether the receiver is to pass the entries on within its zone
     */
    record Push(String topic, Delta delta, int hops, boolean isForRelay) implements Notice {
        public Push {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(delta, "delta");
            checkHops(hops);
        }

        /** Creates a push that is not for a relay. */
        public Push(String topic, Delta delta, int hops) {
            this(topic, delta, hops, false);
        }

        /** Creates a push with an unknown number of hops. */
        public Push(String topic, Delta delta) {
            this(topic, delta, 0);
        }
    }

    /**
     * Sends watermarks instead of the entries themselves, so that a peer that lacks the entries can request them.
     *
     * @param held the sender's watermarks for some origins
     * @param hops number of connections that the entries of the first origin would have travelled in a push; 0 if
     *     unknown
     */
    record Announce(String topic, Digest held, int hops, Purpose purpose) implements Notice {

        /** Why watermarks are sent. */
        public enum Purpose {
            /** The entries may be on their way to the peer from another node. */
            REPORT,
            /** The sender has no further push of these origins for the peer, which is to fetch what it lacks. */
            OFFER,
            /** The sender requests an {@link #OFFER} of these origins, after the pushes that wait for it. */
            QUERY
        }

        public Announce {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(held, "held");
            Objects.requireNonNull(purpose, "purpose");
            checkHops(hops);
        }

        /** Creates a report. */
        public Announce(String topic, Digest held, int hops) {
            this(topic, held, hops, Purpose.REPORT);
        }

        /** Creates an announcement with an unknown number of hops. */
        public Announce(String topic, Digest held) {
            this(topic, held, 0);
        }
    }

    private static void checkHops(int hops) {
        if (hops < 0) {
            throw new IllegalArgumentException("hops must be 0 or more, was " + hops);
        }
    }

    /**
     * Asks the peer to announce updates of this topic instead of pushing them, since they arrive over another
     * connection first.
     *
     * @param closed whether the topic is not open on the sender; then the peer sends neither pushes nor announcements
     */
    record Prune(String topic, boolean closed) implements Notice {
        public Prune {
            Objects.requireNonNull(topic, "topic");
        }

        /** Creates a prune for a topic that is open on the sender. */
        public Prune(String topic) {
            this(topic, false);
        }
    }

    /**
     * Asks the peer to probe a member that does not answer the sender (the ping-req of SWIM). The peer passes this
     * message on to the member, which answers with an {@link IndirectAck}. If that arrives, the peer sends one too.
     */
    record PingReq(NodeId target) implements Notice {
        public PingReq {
            Objects.requireNonNull(target, "target");
        }
    }

    /**
     * Reports that the target of a {@link PingReq} has just answered the sender. With the sender as its target, it is a
     * sign of life: parts of a long message are arriving there.
     */
    record IndirectAck(NodeId target) implements Notice {
        public IndirectAck {
            Objects.requireNonNull(target, "target");
        }
    }

    /**
     * Asks a member whether it holds a history up to a timestamp, and the listed writes or newer ones of their keys.
     * The member replies with {@link ReceiptAnswer}.
     *
     * @param number identifies the request, 1 or more; its answers repeat it
     * @param origin the origin of the history; the requesting node if {@code upTo} is 0
     * @param upTo the timestamp that the member's watermark for {@code origin} must have reached; 0 to ask about keys
     *     alone
     * @param writes the writes that the member must hold
     * @param ranges checksums of keys to compare, instead of listed writes; null for none
     * @param target the member to which the receiver forwards the request; null if it is for the receiver
     * @param isReversed whether a collection is reversed: the member first has to hold what all members hold
     * @param collection 0, or the id of a request that the member asks all members whether they hold its state, and
     *     answers with {@link MemberReceipts}; repetitions have the same id
     */
    record ReceiptRequest(
            long number,
            String topic,
            NodeId origin,
            long upTo,
            List<HashedWrite> writes,
            @Nullable KeyRanges ranges,
            @Nullable NodeId target,
            boolean isReversed,
            long collection)
            implements Notice {
        public ReceiptRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(origin, "origin");
            writes = List.copyOf(writes);
            checkNumber(number);
        }

        /** Creates a request that neither offers nor requests a collection. */
        public ReceiptRequest(
                long number,
                String topic,
                NodeId origin,
                long upTo,
                List<HashedWrite> writes,
                @Nullable KeyRanges ranges,
                @Nullable NodeId target) {
            this(number, topic, origin, upTo, writes, ranges, target, false, 0);
        }

        /** Creates a request about the watermark alone. */
        public ReceiptRequest(long number, String topic, NodeId origin, long upTo) {
            this(number, topic, origin, upTo, List.of(), null, null);
        }

        /** Returns a copy with another number and target, for sending it to a relay or from a relay to the member. */
        public ReceiptRequest routed(long newNumber, @Nullable NodeId newTarget) {
            return new ReceiptRequest(
                    newNumber, topic, origin, upTo, writes, ranges, newTarget, isReversed, collection);
        }
    }

    /**
     * Answers a {@link ReceiptRequest}. If the member does not hold everything yet, it answers again when it does.
     *
     * @param number the number of the request
     * @param receipt {@link Receipt#HELD}, or the reason why something is not held
     * @param held the member's watermark for the requested history; 0 if the receipt is {@code HELD}, or if the member
     *     has checked no replica
     * @param keys the details per key; null if the member has checked its watermark alone, or no replica at all
     * @param relayed whether the sender forwards the answer of the request's target
     * @param collected the result of a collection; null if none was requested, or if it has not ended
     */
    record ReceiptAnswer(
            long number,
            Receipt receipt,
            long held,
            @Nullable KeyFindings keys,
            boolean relayed,
            @Nullable MemberReceipts collected)
            implements Notice {
        public ReceiptAnswer {
            Objects.requireNonNull(receipt, "receipt");
            checkNumber(number);
        }

        /** Creates an answer without the result of a collection. */
        public ReceiptAnswer(long number, Receipt receipt, long held, @Nullable KeyFindings keys, boolean relayed) {
            this(number, receipt, held, keys, relayed, null);
        }

        /** Creates an answer about the watermark alone. */
        public ReceiptAnswer(long number, Receipt receipt, long held) {
            this(number, receipt, held, null, false);
        }
    }

    private static void checkNumber(long number) {
        if (number < 1) {
            throw new IllegalArgumentException("the number of a request must be 1 or more, was " + number);
        }
    }

    /**
     * Starts an exchange: describes what the sender holds, so that the peer can find out what differs. The peer always
     * returns an {@link Answer}, so an exchange also serves as the probe of the failure detector.
     *
     * @param requests the comparisons and requests for single topics
     * @param summary one hash that compares all topics of an interval at once, or {@link Summary#NONE}
     * @param memberUpdates the sender's news about members
     * @param listsTopicsAfter if not null, the exchange only requests a {@link TopicList} of the names after this one
     */
    record Exchange(
            List<DigestRequest> requests,
            Summary summary,
            PiggybackedUpdates memberUpdates,
            @Nullable String listsTopicsAfter)
            implements Message {
        public Exchange {
            requests = List.copyOf(requests);
            Objects.requireNonNull(summary, "summary");
            Objects.requireNonNull(memberUpdates, "memberUpdates");
        }

        /** Creates an exchange that requests no list of topics. */
        public Exchange(List<DigestRequest> requests, Summary summary, PiggybackedUpdates memberUpdates) {
            this(requests, summary, memberUpdates, null);
        }

        /** Creates an exchange without a summary, and without news about members. */
        public Exchange(List<DigestRequest> requests) {
            this(requests, Summary.NONE, PiggybackedUpdates.NONE);
        }
    }

    /**
     * The answer to an {@link Exchange}.
     *
     * @param responses a response for each requested topic that is open on the answering node and differs, and for
     *     equal topics whose agreement is being tracked
     * @param differs whether the summary in the exchange differs from that of the answering node
     * @param parts if the summary differs and covers more than {@link Summary#PARTS} topics, the answering node's hash
     *     for each of its parts, so that only the topics in differing parts need to be compared; empty otherwise
     * @param memberUpdates the answering node's news about members
     * @param clockMillis the clock of the answering node, in milliseconds since the epoch; 0 if it has sent its time on
     *     this connection recently
     * @param topics null unless the exchange has requested them
     * @param notOpen the requested topics that the answering node does not have open
     * @param topicState the worst state of a requested topic on the answering node
     */
    record Answer(
            List<DigestResponse> responses,
            boolean differs,
            List<Long> parts,
            PiggybackedUpdates memberUpdates,
            long clockMillis,
            @Nullable TopicList topics,
            List<String> notOpen,
            TopicState topicState)
            implements News {
        public Answer {
            notOpen = List.copyOf(notOpen);
            responses = List.copyOf(responses);
            parts = List.copyOf(parts);
            Objects.requireNonNull(memberUpdates, "memberUpdates");
            if (!parts.isEmpty() && parts.size() != Summary.PARTS) {
                throw new IllegalArgumentException(
                        "a summary has " + Summary.PARTS + " parts or none, was " + parts.size());
            }
        }

        /** Creates the answer to a request for the list of topics. */
        public Answer(TopicList topics) {
            this(List.of(), false, List.of(), PiggybackedUpdates.NONE, 0, topics, List.of(), TopicState.READY);
        }

        /** Creates an answer without a list of topics. */
        public Answer(
                List<DigestResponse> responses,
                boolean differs,
                List<Long> parts,
                PiggybackedUpdates memberUpdates,
                long clockMillis) {
            this(responses, differs, parts, memberUpdates, clockMillis, null, List.of(), TopicState.READY);
        }

        /** Creates an answer without the parts of a summary, and without the time of the answering node. */
        public Answer(List<DigestResponse> responses, boolean differs, PiggybackedUpdates memberUpdates) {
            this(responses, differs, List.of(), memberUpdates, 0);
        }

        /** Creates an answer that contains responses only. */
        public Answer(List<DigestResponse> responses) {
            this(responses, false, PiggybackedUpdates.NONE);
        }
    }

    /**
     * Requests all entries of a topic that are beyond the watermarks in {@code digest}, as a stream of {@link State}.
     * It is used if they do not fit into an {@link Answer}.
     *
     * @param recentMillis for an event topic, the age up to which events are to be sent before all older ones; 0 for no
     *     such order
     */
    record StateRequest(String topic, Digest digest, long recentMillis) implements Request {
        public StateRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(digest, "digest");
        }

        public StateRequest(String topic, Digest digest) {
            this(topic, digest, 0);
        }
    }

    /**
     * One piece of the stream that answers a {@link StateRequest}.
     *
     * @param delta segments that the sender's watermarks cover
     * @param beyondGaps segments that the sender holds after gaps in their histories; they are valid, but do not imply
     *     that the sender holds the earlier writes
     * @param last whether this is the last piece
     * @param unproven only in a journal: the ranges in which a missing value proves no delete, as empty segments; null
     *     if they are those of the previous piece
     * @param retirement only in a journal: origins in the order in which they were retired, or will be
     */
    record State(
            String topic,
            Delta delta,
            Delta beyondGaps,
            boolean last,
            @Nullable Delta unproven,
            List<NodeId> retirement)
            implements Piece {
        public State {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(delta, "delta");
            Objects.requireNonNull(beyondGaps, "beyondGaps");
            retirement = List.copyOf(retirement);
        }

        /** Creates a piece for a peer. */
        public State(String topic, Delta delta, Delta beyondGaps, boolean last) {
            this(topic, delta, beyondGaps, last, null, List.of());
        }

        /** Returns a copy in which the tombstones of deletes are dormant. */
        public State withoutDeletedKeys() {
            Delta dormant = new Delta(
                    delta.segments().stream().map(Segment::withoutDeletedKeys).toList());
            return new State(topic, dormant, beyondGaps, last, unproven, retirement);
        }
    }

    /**
     * Requests further symbols of the sketch of the peer's digest, because those received so far are not enough to
     * decode the differences. It is answered by a stream of {@link Symbols}.
     *
     * @param key the key of the sketch, from {@link DigestResponse.Sketched}
     * @param from the index of the first requested symbol, which is the number of symbols received so far
     */
    record SketchRequest(String topic, SketchKey key, int from) implements Request {
        public SketchRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            checkSymbolIndex(from);
        }
    }

    /**
     * Consecutive symbols of the sketch of a digest, in answer to a {@link SketchRequest}.
     *
     * @param from the index of the first of these symbols; 0 if the sender has started the sketch again, because the
     *     requested one no longer exists
     * @param last whether the sender creates no further symbols; a receiver that has not decoded the differences by
     *     then has to compare in another way
     */
    record Symbols(String topic, int from, List<CodedSymbol> symbols, boolean last) implements Piece {
        public Symbols {
            Objects.requireNonNull(topic, "topic");
            symbols = List.copyOf(symbols);
            checkSymbolIndex(from);
        }
    }

    /**
     * Requests a sketch of the versions of all entries of the peer. It is used if two nodes hold different entries
     * although their watermarks cover the same writes. It is answered by a stream of {@link StateSymbols}.
     *
     * @param key the key under which origins are hashed in the sketch; it is new for each request
     * @param upTo a timestamp; the sketch shows the peer's state as it was before the first later write
     */
    record StateSketchRequest(String topic, SketchKey key, long upTo) implements Request {
        public StateSketchRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            if (upTo < 0) {
                throw new IllegalArgumentException("upTo must be 0 or more, was " + upTo);
            }
        }
    }

    /**
     * Consecutive symbols of the sketch that a {@link StateSketchRequest} has requested. The items of that sketch are
     * the versions of the last writes to all keys.
     *
     * @param from the index of the first of these symbols
     * @param last whether the sender creates no further symbols; a receiver that has not decoded the differences by
     *     then has to compare in another way
     */
    record StateSymbols(String topic, int from, List<CodedSymbol> symbols, boolean last) implements Piece {
        public StateSymbols {
            Objects.requireNonNull(topic, "topic");
            symbols = List.copyOf(symbols);
            checkSymbolIndex(from);
        }
    }

    private static void checkSymbolIndex(int from) {
        if (from < 0) {
            throw new IllegalArgumentException("the index of a symbol must be 0 or more, was " + from);
        }
    }
}
