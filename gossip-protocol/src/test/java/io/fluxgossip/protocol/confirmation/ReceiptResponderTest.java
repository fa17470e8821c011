package io.fluxgossip.protocol.confirmation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node answers a receipt request at once with its current status, and again when it holds the write. */
class ReceiptResponderTest {

    private final TwoCores cores = new TwoCores();

    private List<Receipt> ask(String topic, long upTo) {
        return sentReceipts(cores.receiveAtB(new Message.ReceiptRequest(7, topic, cores.a, upTo)));
    }

    private List<Receipt> sentReceipts(List<Effect> effects) {
        cores.coreB.ready(TwoCores.NOW, cores.a);
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> ((Effect.Send) effect).message())
                .filter(Message.ReceiptAnswer.class::isInstance)
                .map(message -> ((Message.ReceiptAnswer) message).receipt())
                .toList();
    }

    private static long end(Message.Push push) {
        return push.delta().segments().get(0).upTo();
    }

    @Test
    void missingWriteIsAnsweredBehindAndThenHeldOnArrival() {
        Message.Push push = cores.writeAtA("k", "v");
        assertThat(ask(TwoCores.TOPIC, end(push))).containsExactly(Receipt.BEHIND);
        assertThat(sentReceipts(cores.receiveAtB(push))).containsExactly(Receipt.HELD);
        assertThat(ask(TwoCores.TOPIC, end(push))).containsExactly(Receipt.HELD);
    }

    @Test
    void writeBeyondAGapIsAnsweredGapAndThenHeld() {
        Message.Push first = cores.writeAtA("k", "v");
        Message.Push second = cores.writeAtA("l", "v");
        cores.receiveAtB(second);
        assertThat(ask(TwoCores.TOPIC, end(second))).containsExactly(Receipt.GAP);
        assertThat(sentReceipts(cores.receiveAtB(first))).containsExactly(Receipt.HELD);
    }

    @Test
    void writeTooFarAheadIsAnsweredFuture() {
        long tomorrow = (TwoCores.NOW + 86_400_000) << Version.COUNTER_BITS;
        assertThat(ask(TwoCores.TOPIC, tomorrow)).containsExactly(Receipt.FUTURE);
    }

    @Test
    void unopenedTopicIsAnsweredNotOpen() {
        assertThat(ask("another", 1)).containsExactly(Receipt.NOT_OPEN);
    }

    @Test
    void behindAnswerStillConfirmsEarlierHeldWrite() {
        Message.Push first = cores.writeAtA("k", "v");
        Message.Push second = cores.writeAtA("l", "v");
        cores.receiveAtB(first);
        cores.coreA.write(TwoCores.NOW, TwoCores.TOPIC, Bytes.utf8("keeps the link busy"), Bytes.utf8("v"));
        seek(second);
        seek(first);
        Message.ReceiptRequest question = sent(cores.coreA.ready(TwoCores.NOW, cores.b), Message.ReceiptRequest.class);
        Message.ReceiptAnswer answer = sent(cores.receiveAtB(question), Message.ReceiptAnswer.class);
        assertThat(cores.coreA.receive(TwoCores.NOW, cores.b, answer))
                .filteredOn(Effect.Progress.class::isInstance)
                .containsExactly(
                        progress(first, WaitStatus.MET, Receipt.HELD),
                        progress(second, WaitStatus.ASKING, Receipt.BEHIND));
    }

    @Test
    void receiptRequestWaitsUntilTheConnectionIsReady() {
        Message.Push push = cores.writeAtA("k", "v");
        cores.coreA.write(TwoCores.NOW, TwoCores.TOPIC, Bytes.utf8("l"), Bytes.utf8("v"));
        assertThat(seek(push)).noneMatch(Effect.Send.class::isInstance);
        sent(cores.coreA.ready(TwoCores.NOW, cores.b), Message.ReceiptRequest.class);
    }

    private List<Effect> seek(Message.Push push) {
        return cores.coreA.await(
                TwoCores.NOW,
                end(push),
                Goal.holders(TwoCores.TOPIC, new Version(end(push), cores.a), Quorum.ALL, null)
                        .withEachChange());
    }

    private Effect progress(Message.Push push, WaitStatus status, Receipt receipt) {
        return new Effect.Progress(end(push), status, false, Map.of(cores.b, receipt), List.of(), List.of());
    }

    private static <T> T sent(List<Effect> effects, Class<T> type) {
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> ((Effect.Send) effect).message())
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }
}
