package io.fluxgossip.protocol.confirmation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.ConnectedCores;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The transitions of an inquiry with one member: waiting, proving, proven, and back. */
class MemberInquiryTest {

    private final ConnectedCores cores = new ConnectedCores(2);
    private final NodeId self = ConnectedCores.id(0);
    private final NodeId member = ConnectedCores.id(1);

    private long ask(InquiryDirection direction) {
        return cores.await(self, Goal.state(ConnectedCores.TOPIC, direction, Quorum.ALL, null));
    }

    private int requests() {
        return cores.sentBy(self, Message.ReceiptRequest.class).size();
    }

    @Test
    void equalStateIsProvenByOneRequest() {
        cores.write(self, "k");

        assertThat(cores.isMet(ask(InquiryDirection.MEMBER_HOLDS_OURS))).isTrue();
        assertThat(requests()).isOne();
    }

    @Test
    void callersThatArriveDuringAProofShareTheNextOne() {
        cores.hold(sent -> sent.message() instanceof Message.ReceiptAnswer);
        long first = ask(InquiryDirection.MEMBER_HOLDS_OURS);
        long second = ask(InquiryDirection.MEMBER_HOLDS_OURS);
        long third = ask(InquiryDirection.MEMBER_HOLDS_OURS);
        assertThat(requests()).isOne();

        cores.deliverHeld();
        assertThat(List.of(first, second, third)).map(cores::isMet).containsExactly(true, false, false);

        cores.deliverHeld();
        assertThat(List.of(second, third)).allMatch(cores::isMet);
        assertThat(requests()).isEqualTo(2);
    }

    @Test
    void memberThatIsBehindConfirmsWhenThePushArrives() {
        cores.hold(sent -> sent.message() instanceof Message.Push);
        cores.write(self, "k");
        long call = ask(InquiryDirection.MEMBER_HOLDS_OURS);
        assertThat(cores.receipts(call)).containsEntry(member, Receipt.BEHIND);

        cores.release();

        assertThat(cores.isMet(call)).isTrue();
    }

    @Test
    void lostRequestIsRepeated() {
        cores.hold(sent -> true);
        long call = ask(InquiryDirection.MEMBER_HOLDS_OURS);
        cores.hold(sent -> false);
        assertThat(cores.isMet(call)).isFalse();

        cores.advance(1_000);

        assertThat(cores.isMet(call)).isTrue();
        assertThat(requests()).isEqualTo(2);
    }

    @Test
    void requestOfACancelledCallIsNotRepeated() {
        cores.hold(sent -> sent.message() instanceof Message.ReceiptRequest);
        cores.cancel(self, ask(InquiryDirection.MEMBER_HOLDS_OURS));

        cores.advance(10_000);

        assertThat(requests()).isOne();
    }

    @Test
    void writeOfTheMemberIsFetchedIfItsPushIsLost() {
        cores.hold(sent -> sent.message() instanceof Message.Push || sent.message() instanceof Message.Announce);
        cores.write(member, "k");
        long call = ask(InquiryDirection.WE_HOLD_MEMBERS);
        assertThat(cores.isMet(call)).isEqualTo(cores.holds(self, "k"));

        cores.advance(1_000);

        assertThat(cores.holds(self, "k")).isTrue();
        assertThat(cores.isMet(call)).isTrue();
    }

    @Test
    void confirmationIsRevokedWhenTheMemberClosesTheTopicAndRenewedWhenItOpensIt() {
        cores.write(self, "k");
        long call = ask(InquiryDirection.MEMBER_HOLDS_OURS);

        cores.close(member);
        assertThat(cores.receipts(call)).containsEntry(member, Receipt.NOT_OPEN);

        cores.open(member);
        cores.advance(2_000);
        assertThat(cores.isMet(call)).isTrue();
        assertThat(cores.holds(member, "k")).isTrue();
    }
}
