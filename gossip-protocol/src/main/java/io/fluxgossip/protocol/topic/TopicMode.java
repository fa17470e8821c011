package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.context.CoreContext;
import java.util.function.Consumer;

/** The current mode of an open topic, and what follows from it: the dissemination, the window and the interval. */
public final class TopicMode {

    private final TopicConfig config;
    private final AdaptiveWindow adaptiveWindow;
    private final Consumer<Mode> switchListener;

    private Mode current;

    /** When the mode was last switched, if that switch was for this node alone; 0 otherwise. */
    private long localSwitchMillis;

    /** Number of members that the topology leaves unreachable for pushes, as last reported. */
    private int unreachedCount;

    TopicMode(CoreContext context, TopicConfig config, Consumer<Mode> switchListener) {
        this.config = config;
        this.adaptiveWindow = new AdaptiveWindow(context, config.name());
        this.switchListener = switchListener;
        this.current = config.mode();
    }

    public Mode current() {
        return current;
    }

    public boolean pushes() {
        return current.pushes();
    }

    /** Returns the part that adjusts the window of the adaptive mode. */
    public AdaptiveWindow adaptiveWindow() {
        return adaptiveWindow;
    }

    public long localSwitchMillis() {
        return localSwitchMillis;
    }

    public void setLocalSwitchMillis(long millis) {
        localSwitchMillis = millis;
    }

    public void switchTo(Mode next) {
        current = next;
        adaptiveWindow.reset();
        switchListener.accept(next);
    }

    /** Returns the strategy that selects the receivers of pushes in the current mode. */
    public Dissemination dissemination() {
        return disseminationIn(current);
    }

    /**
     * Returns the dissemination that applies in a mode: the mode's own, or else that of the topic. The automatic one
     * floods along the topology, if there is one.
     */
    public Dissemination disseminationIn(Mode otherMode) {
        Dissemination chosen = otherMode.dissemination().orElse(config.dissemination());
        Topology topology = config.topology();
        return topology != null && chosen instanceof Dissemination.Auto ? Dissemination.flood(topology) : chosen;
    }

    /**
     * Returns the time for which local writes, or else forwarded updates, are collected before a push; 0 if they are
     * pushed at once. The adaptive mode never delays forwarded updates.
     */
    public long windowMillis(boolean isLocalWrite) {
        if (current instanceof Mode.Adaptive) {
            return isLocalWrite ? adaptiveWindow.windowMillis() : 0;
        }
        return current.window().toMillis();
    }

    /** Whether a local write may wait for an exchange or for the end of a window, now or under load. */
    public boolean mayHoldWritesBack() {
        return !(current instanceof Mode.Sync) || !current.window().isZero();
    }

    public long intervalMillis() {
        return current.interval().toMillis();
    }

    /** Sets the number of members that pushes do not reach, and returns whether it has changed. */
    boolean setUnreachedCount(int members) {
        boolean hasChanged = members != unreachedCount;
        unreachedCount = members;
        return hasChanged;
    }

    /** Returns whether a graph of this topic is known to leave members unreachable. */
    public boolean hasUnreachedMembers() {
        return unreachedCount > 0;
    }

    /** Returns whether pushes reach all holders unless a message is lost. */
    public boolean arePushesEnough() {
        return current.pushes() && unreachedCount == 0 && !(dissemination() instanceof Dissemination.Rumor);
    }
}
