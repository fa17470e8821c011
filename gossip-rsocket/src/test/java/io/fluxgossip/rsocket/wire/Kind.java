package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.MemberReceipts;
import io.fluxgossip.protocol.message.Message.Announce;
import io.fluxgossip.protocol.message.Message.Answer;
import io.fluxgossip.protocol.message.Message.Exchange;
import io.fluxgossip.protocol.message.Message.IndirectAck;
import io.fluxgossip.protocol.message.Message.PingReq;
import io.fluxgossip.protocol.message.Message.Prune;
import io.fluxgossip.protocol.message.Message.Push;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.message.Message.SketchRequest;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Message.StateRequest;
import io.fluxgossip.protocol.message.Message.StateSketchRequest;
import io.fluxgossip.protocol.message.Message.StateSymbols;
import io.fluxgossip.protocol.message.Message.Symbols;
import io.fluxgossip.protocol.message.TopicList;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.rsocket.wire.Frame.Challenge;
import io.fluxgossip.rsocket.wire.Frame.Greeting;
import io.fluxgossip.rsocket.wire.Frame.Proof;
import io.fluxgossip.rsocket.wire.Frame.Refusal;
import io.fluxgossip.rsocket.wire.Frame.Tell;
import io.fluxgossip.rsocket.wire.Frame.Welcome;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Every kind of frame that can be written, with the number of its field in the envelope. */
enum Kind {
    PUSH(1),
    EXCHANGE(2),
    ANSWER(3),
    STATE_REQUEST(4),
    STATE(5),
    HELLO(6),
    WELCOME(7),
    REFUSAL(8),
    ANNOUNCE(9),
    PRUNE(10),
    PING_REQ(11),
    INDIRECT_ACK(12),
    SKETCH_REQUEST(13),
    SYMBOLS(14),
    STATE_SKETCH_REQUEST(15),
    STATE_SYMBOLS(16),
    CHALLENGE(17),
    PROOF(18),
    RECEIPT_REQUEST(19),
    RECEIPT_ANSWER(20);

    final int fieldNumber;

    Kind(int fieldNumber) {
        this.fieldNumber = fieldNumber;
    }

    Frame any(SplittableRandom random) {
        RandomValues any = new RandomValues(random);
        return switch (this) {
            case PUSH -> new Tell(new Push(any.topic(), any.delta(), any.hops(), random.nextBoolean()));
            case EXCHANGE ->
                new Tell(new Exchange(
                        any.list(any::request), any.summary(), any.memberUpdates(), any.flag() ? any.topic() : null));
            case ANSWER ->
                new Tell(new Answer(
                        any.list(any::response),
                        any.flag(),
                        any.parts(),
                        any.memberUpdates(),
                        any.clock(),
                        any.flag()
                                ? null
                                : withSomeMarked(
                                        any.list(() -> new TopicInfo(
                                                any.topic(),
                                                List.of(TopicInfo.Kind.values()).get(any.index() % 5),
                                                "sync",
                                                any.number(),
                                                any.number(),
                                                any.flag(),
                                                any.number(),
                                                any.flag())),
                                        any.flag()
                                                ? null
                                                : any.list(
                                                        () -> new TopicList.Failure(any.memberState(), any.number()))),
                        any.list(any::topic),
                        List.of(TopicState.values()).get(any.index() % 3)));
            case STATE_REQUEST -> new Tell(new StateRequest(any.topic(), any.digest(), any.number()));
            case STATE ->
                new Tell(new State(
                        any.topic(),
                        any.delta(),
                        any.delta(),
                        any.flag(),
                        any.flag() ? any.delta() : null,
                        any.delta().segments().stream()
                                .map(segment -> segment.origin())
                                .toList()));
            case ANNOUNCE ->
                new Tell(new Announce(
                        any.topic(),
                        any.digest(),
                        any.hops(),
                        List.of(Announce.Purpose.values()).get(any.index() % 3)));
            case PRUNE -> new Tell(new Prune(any.topic(), any.flag()));
            case PING_REQ -> new Tell(new PingReq(any.origin()));
            case INDIRECT_ACK -> new Tell(new IndirectAck(any.origin()));
            case SKETCH_REQUEST -> new Tell(new SketchRequest(any.topic(), any.key(), any.index()));
            case SYMBOLS -> new Tell(new Symbols(any.topic(), any.index(), any.symbols(), any.flag()));
            case STATE_SKETCH_REQUEST -> new Tell(new StateSketchRequest(any.topic(), any.key(), any.gcWatermark()));
            case STATE_SYMBOLS -> new Tell(new StateSymbols(any.topic(), any.index(), any.symbols(), any.flag()));
            case RECEIPT_REQUEST ->
                new Tell(new ReceiptRequest(
                        1L + any.index(),
                        any.topic(),
                        any.origin(),
                        any.gcWatermark(),
                        any.hashedWrites(),
                        any.flag() ? any.keyRanges() : null,
                        any.flag() ? any.origin() : null,
                        any.flag(),
                        any.index()));
            case RECEIPT_ANSWER ->
                new Tell(new ReceiptAnswer(
                        1L + any.index(),
                        any.flag() ? Receipt.HELD : Receipt.NOT_OPEN,
                        any.gcWatermark(),
                        any.flag() ? new KeyFindings(any.index(), any.hash(), any.index(), any.hashedWrites()) : null,
                        any.flag(),
                        any.flag() ? new MemberReceipts(any.number(), any.hash(), any.hash()) : null));
            case CHALLENGE -> new Challenge(any.index(), any.hash());
            case PROOF -> new Proof(any.hash());
            case HELLO -> new Greeting(any.hello(), any.flag() ? any.hash() : Bytes.EMPTY);
            case WELCOME -> new Welcome(any.hello(), any.flag() ? any.hash() : Bytes.EMPTY);
            case REFUSAL -> new Refusal(any.text(0, 1200));
        };
    }

    private static TopicList withSomeMarked(List<TopicInfo> topics, @Nullable List<TopicList.Failure> failed) {
        return new TopicList(topics, failed, namesOfEvery(2, topics), namesOfEvery(3, topics));
    }

    private static Set<String> namesOfEvery(int divisor, List<TopicInfo> topics) {
        return topics.stream()
                .filter(topic -> topic.keys() % divisor == 0)
                .map(TopicInfo::name)
                .collect(Collectors.toSet());
    }
}
