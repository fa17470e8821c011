package io.fluxgossip.simulator;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Carries out the exchanges of one node by the {@link ExchangeRules}. */
final class NodeExchanges implements SimulatedNode.Exchanges {

    /** Number of attempts to find each partner of a round. A peer that still owes an answer is skipped. */
    private static final int ATTEMPTS = 10;

    /** An exchange that waits for its answer. It ends once, and has no result if its connection has closed. */
    private static final class Pending {
        private final BooleanSupplier isConnected;
        private boolean open = true;

        Pending(BooleanSupplier isConnected) {
            this.isConnected = isConnected;
        }

        void end(Runnable outcome) {
            if (open && isConnected.getAsBoolean()) {
                open = false;
                outcome.run();
            }
        }
    }

    /** What happens to the messages of an exchange. */
    private enum Fate {
        EACH_MAY_BE_LOST,
        ALL_ARRIVE,
        ALL_ARE_LOST
    }

    private final VirtualWorld world;
    private final SimulatedNode node;

    /** The fate of the last exchange with each peer. */
    private final Map<NodeId, Fate> fates = new HashMap<>();

    /** The number of the last interval in which a request arrived. {@code answered} counts the requests in it. */
    private long interval;

    private int answered;

    NodeExchanges(VirtualWorld world, SimulatedNode node) {
        this.world = world;
        this.node = node;
    }

    /** Fires a timer. A round is fired once for each partner, but its timer is armed again only once. */
    @Override
    public void fired(Timer timer) {
        node.carryOut("timer", "", node.core().fired(node.now(), timer));
        int missing = timer.kind() == Timer.Kind.ROUND ? world.exchangeRules().partners() - 1 : 0;
        for (int attempts = missing * ATTEMPTS; missing > 0 && attempts > 0; attempts--) {
            List<Effect> more = node.core().fired(node.now(), timer).stream()
                    .filter(effect ->
                            !(effect instanceof Effect.Arm arm && arm.timer().kind() == Timer.Kind.ROUND))
                    .toList();
            missing -= more.stream().anyMatch(NodeExchanges::isBegun) ? 1 : 0;
            node.carryOut("one more partner", "", more);
        }
    }

    /** Returns whether the effect starts an exchange, or opens the connection for one. */
    private static boolean isBegun(Effect effect) {
        return effect instanceof Effect.Ask || effect instanceof Effect.Connect;
    }

    @Override
    public boolean isSafe(NodeId peer) {
        return fates.get(peer) == Fate.ALL_ARRIVE;
    }

    @Override
    public void ask(Effect.Ask ask) {
        NodeId peer = ask.peer();
        long connection = node.connectionTo(peer);
        Pending question = new Pending(() -> node.isCurrent(peer, connection));
        Runnable unanswered =
                () -> node.carryOut("no answer from", peer, node.core().unanswered(node.now(), peer));
        if (world.hasExchanges()) {
            send(ask, question, unanswered);
        }
        node.at(world.after(ask.timeoutMillis()), () -> question.end(unanswered));
    }

    private void send(Effect.Ask ask, Pending question, Runnable unanswered) {
        NodeId peer = ask.peer();
        world.observer().sent(node, peer, ask.message());
        boolean isOpening = UpdateTraffic.isOpening(ask.message());
        if (isOpening) {
            fates.put(peer, drawFate());
        }
        if (fates.get(peer) != Fate.ALL_ARE_LOST) {
            boolean isSafe = isSafe(peer);
            node.transmit(peer, isSafe, to -> {
                if (isOpening && to.exchanges().isBusy()) {
                    to.transmit(node.id(), isSafe, me -> question.end(unanswered));
                } else {
                    answer(to, ask.message(), isSafe, question);
                }
            });
        }
    }

    private Fate drawFate() {
        ExchangeRules rules = world.exchangeRules();
        if (world.drawFailure()) {
            return Fate.ALL_ARE_LOST;
        }
        if (!rules.lostAsWhole()) {
            return Fate.EACH_MAY_BE_LOST;
        }
        boolean isQuestionLost = world.network().drawLoss();
        boolean isAnswerLost = world.network().drawLoss();
        return isQuestionLost || isAnswerLost ? Fate.ALL_ARE_LOST : Fate.ALL_ARRIVE;
    }

    @Override
    public boolean isBusy() {
        ExchangeRules rules = world.exchangeRules();
        long now = world.micros() * 1_000 / rules.interval().toNanos();
        answered = now == interval ? answered : 0;
        interval = now;
        return answered++ >= rules.answers();
    }

    private void answer(SimulatedNode peer, Message.Exchange message, boolean isSafe, Pending question) {
        Answered answered = peer.core().answer(peer.now(), node.id(), message);
        world.observer().sent(peer, node.id(), answered.answer());
        peer.transmit(node.id(), isSafe, me -> question.end(() -> answered(peer.id(), answered.answer())));
        peer.carryOut("asked by", node.id(), answered.effects());
    }

    private void answered(NodeId peer, Message.Answer answer) {
        world.observer().answered(node, peer, answer);
        node.carryOut("answer from", peer, node.core().receive(node.now(), peer, answer));
    }
}
