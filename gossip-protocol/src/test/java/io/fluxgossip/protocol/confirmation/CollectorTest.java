package io.fluxgossip.protocol.confirmation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.ConnectedCores;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rounds of a collector, driven by requests that the test makes. */
class CollectorTest {

    private final ConnectedCores cores = new ConnectedCores(4);
    private final NodeId collector = ConnectedCores.id(0);
    private final NodeId requester = ConnectedCores.id(1);
    private final NodeId other = ConnectedCores.id(2);
    private final NodeId slow = ConnectedCores.id(3);

    /** Requests a collection, whose id is also the number of the request. */
    private void request(NodeId from, long collection) {
        cores.deliver(
                from,
                collector,
                new Message.ReceiptRequest(
                        collection, ConnectedCores.TOPIC, from, 0, List.of(), null, null, false, collection));
    }

    private List<Message.ReceiptAnswer> answers() {
        return cores.sentBy(collector, Message.ReceiptAnswer.class).stream()
                .map(sent -> (Message.ReceiptAnswer) sent.message())
                .toList();
    }

    private List<Map<NodeId, Receipt>> results() {
        return answers().stream()
                .flatMap(answer -> Stream.ofNullable(answer.collected()))
                .map(result -> result.byNode(cores.ids()))
                .toList();
    }

    private int questions() {
        return cores.sentBy(collector, Message.ReceiptRequest.class).size();
    }

    @Test
    void roundAsksEachMemberOnceAndReportsAll() {
        request(requester, 1);

        assertThat(questions()).isEqualTo(3);
        assertThat(results()).hasSize(1);
        assertThat(results().get(0).values()).hasSize(4).containsOnly(Receipt.HELD);
    }

    @Test
    void resultServesALaterRequestUntilTheStateChanges() {
        request(requester, 1);
        request(other, 2);
        assertThat(results()).hasSize(2);
        assertThat(questions()).isEqualTo(3);

        cores.write(collector, "k");
        request(other, 3);
        assertThat(results()).hasSize(3);
        assertThat(questions()).isEqualTo(6);
    }

    @Test
    void repeatedRequestIsAnsweredBehindAndStartsNoRound() {
        cores.hold(sent -> sent.to().equals(slow));
        request(requester, 1);
        request(requester, 1);
        assertThat(answers()).extracting(Message.ReceiptAnswer::receipt).containsExactly(Receipt.BEHIND);

        cores.release();

        assertThat(results()).hasSize(1);
        assertThat(questions()).isEqualTo(3);
    }

    @Test
    void roundEndsWithoutASilentMemberAfterASecond() {
        cores.hold(sent -> sent.to().equals(slow));
        request(requester, 1);
        cores.advance(999);
        assertThat(results()).isEmpty();

        cores.advance(1);

        assertThat(results().get(0)).containsOnlyKeys(collector, requester, other);
    }

    @Test
    void resultWithAClosedTopicServesNoLaterRequest() {
        cores.close(slow);
        request(requester, 1);
        cores.open(slow);
        request(other, 2);

        assertThat(results()).extracting(result -> result.get(slow)).containsExactly(Receipt.NOT_OPEN, Receipt.HELD);
    }

    @Test
    void closingTheTopicEndsTheRound() {
        cores.hold(sent -> sent.to().equals(slow));
        request(requester, 1);

        cores.close(collector);
        cores.advance(5_000);

        assertThat(questions()).isEqualTo(3);
        assertThat(results()).isEmpty();
    }
}
