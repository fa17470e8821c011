package io.fluxgossip.node.settings;

import io.fluxgossip.Seeds;
import io.fluxgossip.model.NodeConfig;
import io.fluxgossip.protocol.store.HeapBudget;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import reactor.core.scheduler.Scheduler;

/**
 * All settings with which a node starts.
 *
 * @param config settings of the core, with the id of this run of the node
 * @param maxMessageBytes largest message of the transport
 * @param joining rules for beginning a new cluster
 * @param memory the heap that the entries of all topics may take
 * @param failAfterRefusing empty for the default of the failure detection
 */
public record NodeSettings(
        String cluster,
        NodeConfig config,
        Map<String, String> tags,
        Seeds seeds,
        Telemetry telemetry,
        Scheduler timers,
        Scheduler delivery,
        RandomGenerator random,
        int maxMessageBytes,
        JoinRules joining,
        HeapBudget memory,
        Optional<Duration> failAfterRefusing) {

    public NodeSettings {
        if (config.deltaBytes() > maxMessageBytes / 2) {
            throw new IllegalArgumentException("deltaBytes is " + config.deltaBytes()
                    + ", and must be at most half of what the transport carries, " + maxMessageBytes
                    + " (maxMessageBytes)");
        }
    }

    public boolean hasSeeds() {
        return seeds != Seeds.NONE;
    }

    /** Whether this node is the first of its cluster without looking for others. */
    public boolean isFirst() {
        return joining.expectedMembers() <= 1 && (!hasSeeds() || joining.withinMillis() <= 0);
    }
}
