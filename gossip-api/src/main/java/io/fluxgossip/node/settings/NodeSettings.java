package io.fluxgossip.node.settings;

import io.fluxgossip.Seeds;
import io.fluxgossip.model.NodeConfig;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.store.HeapBudget;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * All settings with which a node starts. {@code NodeSpec} creates them, and the parts of the node read them.
 *
 * @param cluster the name of the cluster
 * @param config settings of the core, with the id of this run of the node
 * @param tags the initial tags that the node announces to its members
 * @param timers provides the clocks, and runs delayed tasks
 * @param delivery runs the subscribers of the application
 * @param random the source of all random choices; a seeded one makes a run repeatable
 * @param maxMessageBytes size of the largest message that the transport carries
 * @param joinRules rules for beginning a new cluster
 * @param heapBudget the heap that the entries of all topics may take
 * @param failAfterRefusing how long the address of a member must refuse connections before the member has failed; empty
 *     for the default of the failure detection
 * @param isStrict whether mistakes of a deployment are refused, and not only reported
 */
public record NodeSettings(
        String cluster,
        NodeConfig config,
        Map<String, String> tags,
        Seeds seeds,
        Telemetry telemetry,
        Scheduler timers,
        @Nullable Scheduler delivery,
        RandomGenerator random,
        int maxMessageBytes,
        JoinRules joinRules,
        HeapBudget heapBudget,
        Optional<Duration> failAfterRefusing,
        boolean isStrict) {

    public NodeSettings {
        if (config.deltaBytes() > maxMessageBytes / 2) {
            throw new IllegalArgumentException("deltaBytes is " + config.deltaBytes()
                    + ", and must be at most half of what the transport carries, " + maxMessageBytes
                    + " (maxMessageBytes)");
        }
    }

    public boolean isObserver() {
        return tags.containsKey(MemberState.OBSERVER_TAG);
    }

    /** Returns the tags of the application, with the mark of an observer exactly if the node is one. */
    public static Map<String, String> marked(Map<String, String> tags, boolean isObserver) {
        Map<String, String> marked = new HashMap<>(tags);
        marked.compute(MemberState.OBSERVER_TAG, (name, value) -> isObserver ? "" : null);
        return Map.copyOf(marked);
    }

    public boolean hasSeeds() {
        return seeds != Seeds.none();
    }

    /**
     * Returns whether the node begins a cluster at once, without searching for one: it expects no other member, and has
     * either no seeds or no time to wait for them.
     */
    public boolean beginsClusterAtOnce() {
        return !isObserver() && joinRules.expectedMembers() <= 1 && (!hasSeeds() || joinRules.withinMillis() <= 0);
    }
}
