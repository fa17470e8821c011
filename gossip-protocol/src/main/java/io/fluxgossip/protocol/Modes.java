package io.fluxgossip.protocol;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.exchange.Rounds;
import io.fluxgossip.protocol.exchange.SegmentApplier;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Switches the modes of topics. Switches for the whole cluster are entries of a built-in topic, so nodes that join
 * later receive them, and the last switch wins on all nodes.
 */
record Modes(
        CoreContext context,
        Topics topics,
        PushScheduler pushScheduler,
        Rounds rounds,
        SegmentApplier runs,
        LocalWrites writes,
        OpenTopic builtIn) {

    /** Starts a topic in the mode to which the cluster was switched, or else in the mode of its configuration. */
    void onOpened(OpenTopic topic) {
        topic.mode().switchTo(clusterMode(topic).orElse(topic.config().mode()));
        pushScheduler.selectStrategy(topic);
        pushScheduler.invalidateRequiredPeers(topic);
        rounds.schedule(topic);
    }

    private Optional<Mode> clusterMode(OpenTopic topic) {
        return Optional.ofNullable(builtIn.replica().get(Bytes.utf8(topic.name())))
                .flatMap(entry -> modeOf(entry, topic));
    }

    private static Optional<Mode> modeOf(Entry entry, OpenTopic topic) {
        return ModeText.isReset(entry) ? Optional.of(topic.config().mode()) : ModeText.read(entry);
    }

    /** Returns a topic to the mode of its spec. With the scope of the cluster, each node uses its own spec. */
    void reset(OpenTopic topic, Scope scope) {
        switchTo(topic, topic.config().mode(), scope, mode -> ModeText.RESET);
    }

    void switchTo(OpenTopic topic, Mode mode, Scope scope) {
        switchTo(topic, mode, scope, ModeText::write);
    }

    private void switchTo(OpenTopic topic, Mode mode, Scope scope, Function<Mode, Bytes> text) {
        if (scope == Scope.CLUSTER) {
            PendingWrite write = new PendingWrite(Bytes.utf8(topic.name()), text.apply(mode));
            writes.write(builtIn, List.of(write), new ArrayList<>(1));
        }
        topic.mode().setLocalSwitchMillis(scope == Scope.LOCAL ? context.nowMillis() : 0);
        adopt(topic, mode);
    }

    /** Applies the switches that have arrived from other nodes, except for those older than a local switch. */
    void adoptReceived() {
        runs.takeModeUpdates().forEach(this::adopt);
    }

    private void adopt(Update update) {
        OpenTopic topic = topics.find(update.key().toUtf8());
        Entry entry = update.entry();
        if (topic != null && entry != null && !isBeforeLocalSwitch(entry, topic)) {
            modeOf(entry, topic).ifPresent(mode -> adopt(topic, mode));
        }
    }

    private void adopt(OpenTopic topic, Mode mode) {
        Mode previous = topic.mode().current();
        if (!previous.equals(mode)) {
            long previousWindowMillis = topic.mode().windowMillis(true);
            boolean keepsDissemination =
                    topic.mode().dissemination().equals(topic.mode().disseminationIn(mode));
            topic.mode().switchTo(mode);
            if (!keepsDissemination) {
                pushScheduler.selectStrategy(topic);
            }
            rounds.schedule(topic);
            pushScheduler.invalidateRequiredPeers(topic);
            pushScheduler.onModeSwitched(topic, previous, previousWindowMillis);
            context.add(new Effect.Switched(topic.name(), mode));
            context.add(new Effect.WindowChanged(topic.name(), topic.mode().windowMillis(true)));
        }
    }

    /**
     * Compares ages instead of times, so that it does not matter if the clock of this node was corrected after its
     * local switch.
     */
    private boolean isBeforeLocalSwitch(Entry entry, OpenTopic topic) {
        return topic.mode().localSwitchMillis() > 0
                && context.wallMillis() - entry.writtenMillis()
                        > context.nowMillis() - topic.mode().localSwitchMillis();
    }
}
