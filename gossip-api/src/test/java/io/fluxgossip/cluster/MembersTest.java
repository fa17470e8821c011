package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.fixtures.SteppedScheduler;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Deliveries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.stream.KeyedSubscription;
import io.fluxgossip.protocol.message.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Tests the events that a subscriber of {@link GossipNode#members()} receives, and the state that is kept for it. */
class MembersTest {

    private static final NodeId SELF = new NodeId("self", 1);

    private final SteppedScheduler delivery = new SteppedScheduler();
    private final Members members = new Members(
            SELF,
            VirtualTimeScheduler.create(),
            Deliveries.budgetOn(Deliveries.on(VirtualTimeScheduler.create(), delivery)));
    private final Watcher watcher = new Watcher();

    private static final class Watcher extends BaseSubscriber<MemberEvent> {
        private final List<String> events = new ArrayList<>();
        private @Nullable KeyedSubscription<?, ?, ?> subscription;

        @Override
        protected void hookOnSubscribe(Subscription given) {
            subscription = (KeyedSubscription<?, ?, ?>) given;
            requestUnbounded();
        }

        @Override
        protected void hookOnNext(MemberEvent event) {
            events.add(event.getClass().getSimpleName() + " " + event.member().name());
        }

        int remembered() {
            return Internals.ownKeyCount(Objects.requireNonNull(subscription));
        }
    }

    private static MemberState member(String name, MemberStatus state) {
        return MemberState.of(new NodeId(name, 1), "", Map.of()).as(state, SELF);
    }

    /** Pods have a new name at each start. */
    @Test
    void subscriptionKeepsNoStateForForgottenMembers() {
        members.events().subscribe(watcher);
        for (int pod = 0; pod < 1_000; pod++) {
            members.update(member("pod-" + pod, MemberStatus.ALIVE));
            delivery.runAll();
            members.update(member("pod-" + pod, MemberStatus.LEFT));
            delivery.runAll();
            members.forget("pod-" + pod);
            delivery.runAll();
        }
        assertThat(watcher.events).hasSize(2_000).endsWith("Joined pod-999", "Left pod-999");
        assertThat(watcher.remembered()).isZero();
    }

    @Test
    void memberForgottenBeforeDeliveryIsReportedAsFailed() {
        members.events().subscribe(watcher);
        members.update(member("a", MemberStatus.ALIVE));
        delivery.runAll();
        members.update(member("a", MemberStatus.FAILED));
        members.forget("a");
        delivery.runAll();
        assertThat(watcher.events).containsExactly("Joined a", "Failed a");
    }

    @Test
    void memberSuspectedBeforeSubscriptionIsReportedAsJoinedFirst() {
        members.update(member("a", MemberStatus.SUSPECTED));
        members.events().subscribe(watcher);
        delivery.runAll();
        members.update(member("a", MemberStatus.ALIVE));
        delivery.runAll();
        assertThat(watcher.events).containsExactly("Joined a", "Suspected a", "Recovered a");
    }
}
