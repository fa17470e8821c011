package io.fluxgossip.benchmarks.jmh;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.Summary;
import java.util.List;

/** Two cores with equal content, one of which starts exchanges with the other. */
final class IdlePair {

    private static final Timer ROUND = Timer.round(Mode.DEFAULT_INTERVAL.toMillis());

    private static final Fingerprint SOME = new Fingerprint(1, 2);

    private final GossipCore here = Cores.alone(Cores.HERE);
    private final GossipCore there = Cores.alone(Cores.THERE);
    private long now = Cores.NOW;

    IdlePair(List<Message.Push> history) {
        Cores.fill(here, Cores.THERE, history);
        Cores.fill(there, Cores.HERE, history);
        LiveView both = LiveView.of(List.of(Cores.HERE, Cores.THERE));
        carryOut(here.setMembers(now, both), here, there);
        carryOut(there.setMembers(now, both), there, here);
        carryOut(there.linkUp(now, Cores.HERE, false), there, here);
        carryOut(here.linkUp(now, Cores.THERE, true), here, there);
        Message.Answer answer = exchange();
        if (!answer.responses().isEmpty() || answer.differs()) {
            throw new IllegalStateException("the two are not equal: " + answer);
        }
    }

    /** Delivers the messages of one core, and all messages that they cause. Ignores timers. */
    private void carryOut(List<Effect> effects, GossipCore from, GossipCore to) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send tell) {
                carryOut(to.receive(now, from.self(), tell.message()), to, from);
                carryOut(from.ready(now, to.self()), from, to);
            } else if (effect instanceof Effect.Ask ask) {
                Answered answered = to.answer(now, from.self(), ask.message());
                carryOut(answered.effects(), to, from);
                carryOut(from.receive(now, to.self(), answered.answer()), from, to);
            }
        }
    }

    /** Runs one exchange, from the timer to the answer. */
    Message.Answer exchange() {
        now += Mode.DEFAULT_INTERVAL.toMillis();
        Message.Exchange question =
                Cores.only(here.fired(now, ROUND), Effect.Ask.class).message();
        Message.Answer answer = there.answer(now, Cores.HERE, question).answer();
        here.receive(now, Cores.THERE, answer);
        return answer;
    }

    /** Only allocates the messages and effects of one exchange, as a lower bound for its cost. */
    static Answered frames() {
        DigestRequest same = new DigestRequest.Compare(Cores.TOPIC, SOME, false, AgreementView.NONE);
        Message.Exchange question = new Message.Exchange(List.of(same), Summary.NONE, PiggybackedUpdates.NONE);
        List<Effect> effects = List.of(
                new Effect.Arm(Timer.round(Mode.DEFAULT_INTERVAL.toMillis()), 1),
                new Effect.Ask(Cores.THERE, question, 0));
        Message.Answer answer = new Message.Answer(List.of(), false, PiggybackedUpdates.NONE);
        return new Answered(answer, effects);
    }
}
