package io.fluxgossip.internal;

import io.fluxgossip.Seeds;
import io.fluxgossip.model.internal.NodeConfig;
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
 * @param tags the initial tags of the application
 * @param marks the tags that the node adds to those of the application: its zone, and the mark of an observer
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
        Map<String, String> marks,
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
        return marks.containsKey(MemberState.OBSERVER_TAG);
    }

    /** Returns the tags that the node announces for these tags of the application. They never make it an observer. */
    public Map<String, String> marked(Map<String, String> ofApplication) {
        Map<String, String> marked = new HashMap<>(ofApplication);
        marked.remove(MemberState.OBSERVER_TAG);
        marked.putAll(marks);
        return Map.copyOf(marked);
    }

    @SuppressWarnings("ReferenceEquality") // none() is a marker
    public boolean hasSeeds() {
        return seeds != Seeds.none();
    }

    /** Returns whether the node begins a cluster without searching for one: it has no seeds, and expects no member. */
    public boolean beginsClusterAtOnce() {
        return !hasSeeds() && !isObserver() && joinRules.expectedMembers() <= 1;
    }
}
