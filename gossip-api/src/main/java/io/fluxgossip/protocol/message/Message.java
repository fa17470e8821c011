package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A message from one node to another. A closed family: a new kind does not compile until every reader handles it. */
public sealed interface Message {

    /** Calls the method of {@code cases} for this kind of message, and returns its result. */
    <R> R read(Cases<R> cases);

    /** An exhaustive reader. */
    interface Cases<R> {
        R push(Push push);

        R exchange(Exchange exchange);

        R answer(Answer answer);

        R stateRequest(StateRequest request);

        R state(State state);

        R sketchRequest(SketchRequest request);

        R symbols(Symbols symbols);

        R stateSketchRequest(StateSketchRequest request);

        R stateSymbols(StateSymbols symbols);

        R announce(Announce announce);

        R prune(Prune prune);

        R pingReq(PingReq pingReq);

        R indirectAck(IndirectAck indirectAck);

        R receiptRequest(ReceiptRequest request);

        R receiptAnswer(ReceiptAnswer answer);
    }

    /** A message that carries facts: its receiver applies it, whether or not it was requested. */
    sealed interface News extends Message permits Notice, Answer, Piece {}

    /** A message without a request and without an answer: fire-and-forget. */
    sealed interface Notice extends News
            permits Push, Announce, Prune, PingReq, IndirectAck, ReceiptRequest, ReceiptAnswer {}

    /** A request that is answered in pieces, as the asking node takes them: request-stream. */
    sealed interface Request extends Message permits StateRequest, SketchRequest, StateSketchRequest {
        /** Returns the name of the topic. */
        String topic();
    }

    /** A part of the answer. The node that requested it ends the stream when it has enough. */
    sealed interface Piece extends News permits State, Symbols, StateSymbols {
        /** Returns the name of the topic. */
        String topic();

        /** Whether nothing follows. */
        boolean last();
    }

    /**
     * New entries that the peer has not requested: an update in sync mode, or the result of an exchange.
     *
     * @param hops number of connections over which the newest entry has come, including this one; 0 if unknown
     */
    record Push(String topic, Delta delta, int hops) implements Notice {
        public Push {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(delta, "delta");
            checkHops(hops);
        }

        /** Creates a push with an unknown number of hops. */
        public Push(String topic, Delta delta) {
            this(topic, delta, 0);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.push(this);
        }
    }

    /**
     * Says what this node holds, to a peer that does not receive the entries themselves.
     *
     * @param held part of the digest, with some origins only
     * @param hops number of connections over which the entries would have come; 0 if unknown
     */
    record Announce(String topic, Digest held, int hops) implements Notice {
        public Announce {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(held, "held");
            checkHops(hops);
        }

        /** Creates an announcement with an unknown number of hops. */
        public Announce(String topic, Digest held) {
            this(topic, held, 0);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.announce(this);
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
     * @param closed whether the topic is not open on this node; then the peer sends neither
     */
    record Prune(String topic, boolean closed) implements Notice {
        public Prune {
            Objects.requireNonNull(topic, "topic");
        }

        /** Of a topic that is open. */
        public Prune(String topic) {
            this(topic, false);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.prune(this);
        }
    }

    /**
     * "I get no answer from this member: do you?" Whoever does says so with {@link IndirectAck}; nobody says that it
     * does not.
     */
    record PingReq(NodeId target) implements Notice {
        public PingReq {
            Objects.requireNonNull(target, "target");
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.pingReq(this);
        }
    }

    /** "I have just got an answer from this member." */
    record IndirectAck(NodeId target) implements Notice {
        public IndirectAck {
            Objects.requireNonNull(target, "target");
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.indirectAck(this);
        }
    }

    /**
     * Asks a member whether it holds a history up to a timestamp, and the listed writes or newer ones of their keys.
     * Nodes of c2d4ab5 and 87228bc read the first four components only.
     *
     * @param number of the question, 1 or more, which its answers repeat
     * @param origin of the history; the asking node if {@code upTo} is 0
     * @param upTo a timestamp; 0 to ask about keys alone
     * @param ranges keys to compare instead of listed writes; null for none
     * @param target the member to which the receiver forwards the question; null if it is for the receiver
     */
    record ReceiptRequest(
            long number,
            String topic,
            NodeId origin,
            long upTo,
            List<HashedWrite> writes,
            @Nullable KeyRanges ranges,
            @Nullable NodeId target)
            implements Notice {
        public ReceiptRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(origin, "origin");
            writes = List.copyOf(writes);
            checkNumber(number);
        }

        /** Asks about the watermark alone. */
        public ReceiptRequest(long number, String topic, NodeId origin, long upTo) {
            this(number, topic, origin, upTo, List.of(), null, null);
        }

        /** Returns this question with another number and target. */
        public ReceiptRequest routed(long asNumber, @Nullable NodeId toTarget) {
            return new ReceiptRequest(asNumber, topic, origin, upTo, writes, ranges, toTarget);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.receiptRequest(this);
        }
    }

    /**
     * "I hold it" or "I do not, because". In the second case another one follows when it is held.
     *
     * @param number of the question
     * @param held how far that history is held if it is not held up to there, a timestamp; 0 otherwise
     * @param keys null if the member has checked its watermark alone, or no replica at all
     * @param relayed whether the sender forwards the answer of the question's target
     */
    record ReceiptAnswer(
            long number,
            Receipt receipt,
            long held,
            @Nullable KeyFindings keys,
            boolean relayed) implements Notice {
        public ReceiptAnswer {
            Objects.requireNonNull(receipt, "receipt");
            checkNumber(number);
        }

        /** Answers about the watermark alone. */
        public ReceiptAnswer(long number, Receipt receipt, long held) {
            this(number, receipt, held, null, false);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.receiptAnswer(this);
        }
    }

    private static void checkNumber(long number) {
        if (number < 1) {
            throw new IllegalArgumentException("the number of a request must be 1 or more, was " + number);
        }
    }

    /**
     * "What do you have that I lack?" Answered by {@link Answer}; also the way to find out whether a member is there.
     *
     * @param summary "are we equal?" of all topics of an interval at once
     */
    record Exchange(List<DigestRequest> requests, Summary summary, PiggybackedUpdates memberUpdates)
            implements Message {
        public Exchange {
            requests = List.copyOf(requests);
            Objects.requireNonNull(summary, "summary");
            Objects.requireNonNull(memberUpdates, "memberUpdates");
        }

        /** One that says nothing of members. */
        public Exchange(List<DigestRequest> requests) {
            this(requests, Summary.NONE, PiggybackedUpdates.NONE);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.exchange(this);
        }
    }

    /**
     * The answer to an {@link Exchange}: a response for each topic that is open here and differs, none if all are
     * equal.
     *
     * @param differs whether the summary of the question is not what the answering node holds
     * @param parts what it holds, if that differs and is of many topics: the sums of the {@link Summary#PARTS} parts
     *     apart, so that only those topics need be compared whose part differs. Empty otherwise
     * @param clockMillis what the clock of the answering node shows, in milliseconds since the epoch; 0 if it was told
     *     not long ago
     */
    record Answer(
            List<DigestResponse> responses,
            boolean differs,
            List<Long> parts,
            PiggybackedUpdates memberUpdates,
            long clockMillis)
            implements News {
        public Answer {
            responses = List.copyOf(responses);
            parts = List.copyOf(parts);
            Objects.requireNonNull(memberUpdates, "memberUpdates");
            if (!parts.isEmpty() && parts.size() != Summary.PARTS) {
                throw new IllegalArgumentException(
                        "a summary has " + Summary.PARTS + " parts or none, was " + parts.size());
            }
        }

        /** An answer without the time of the answering node. */
        public Answer(List<DigestResponse> responses, boolean differs, PiggybackedUpdates memberUpdates) {
            this(responses, differs, List.of(), memberUpdates, 0);
        }

        /** One that says nothing of members. */
        public Answer(List<DigestResponse> responses) {
            this(responses, false, PiggybackedUpdates.NONE);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.answer(this);
        }
    }

    /** "Send me all beyond this, in pieces." Answered by a stream of {@link State}. */
    record StateRequest(String topic, Digest digest) implements Request {
        public StateRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(digest, "digest");
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.stateRequest(this);
        }
    }

    /**
     * One piece of the state.
     *
     * @param delta what the sender holds without a gap
     * @param beyondGaps what it holds beyond gaps of its own: true as well, but not a sign that it holds what precedes
     * @param last whether nothing follows
     */
    record State(String topic, Delta delta, Delta beyondGaps, boolean last) implements Piece {
        public State {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(delta, "delta");
            Objects.requireNonNull(beyondGaps, "beyondGaps");
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.state(this);
        }
    }

    /**
     * "I cannot tell yet where our digests differ: go on with your sketch." Answered by a stream of {@link Symbols}.
     *
     * @param key as in {@link DigestResponse.Sketched}
     * @param from how many symbols are there already
     */
    record SketchRequest(String topic, SketchKey key, int from) implements Request {
        public SketchRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            checkPlace(from);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.sketchRequest(this);
        }
    }

    /**
     * A stretch of a sketch.
     *
     * @param from the place of the first of these symbols; 0 if the sketch begins anew, since the one asked for is not
     *     there any more
     * @param last whether the sender makes no more: who cannot tell by now has to compare in another way
     */
    record Symbols(String topic, int from, List<CodedSymbol> symbols, boolean last) implements Piece {
        public Symbols {
            Objects.requireNonNull(topic, "topic");
            symbols = List.copyOf(symbols);
            checkPlace(from);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.symbols(this);
        }
    }

    /**
     * "We hold something else although we know of the same writes: send me a sketch of your state." Answered by a
     * stream of {@link StateSymbols}.
     *
     * @param key under which origins are hashed in it; another one each time
     * @param upTo a timestamp: the state is taken as it was before the first write behind it
     */
    record StateSketchRequest(String topic, SketchKey key, long upTo) implements Request {
        public StateSketchRequest {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            if (upTo < 0) {
                throw new IllegalArgumentException("upTo must be 0 or more, was " + upTo);
            }
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.stateSketchRequest(this);
        }
    }

    /**
     * A stretch of a sketch of a state, whose items are the versions of the last writes to all keys.
     *
     * @param from the place of the first of these symbols
     * @param last whether the sender makes no more: who cannot tell by now has to compare in another way
     */
    record StateSymbols(String topic, int from, List<CodedSymbol> symbols, boolean last) implements Piece {
        public StateSymbols {
            Objects.requireNonNull(topic, "topic");
            symbols = List.copyOf(symbols);
            checkPlace(from);
        }

        @Override
        public <R> R read(Cases<R> cases) {
            return cases.stateSymbols(this);
        }
    }

    private static void checkPlace(int from) {
        if (from < 0) {
            throw new IllegalArgumentException("the index of a symbol must be 0 or more, was " + from);
        }
    }
}
