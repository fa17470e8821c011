package io.fluxgossip.examples.page;

import io.fluxgossip.GossipNode;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The details of one node.
 *
 * @param missing a recent write that has not reached the node, and why; empty if there is none
 * @param members the state of each member that the node knows
 * @param entries the first 100 entries of a topic; long values are truncated
 * @param omitted the number of further entries
 * @param counters the counters that are not 0
 */
record NodeDetails(
        String missing,
        Map<String, String> members,
        Map<String, String> entries,
        int omitted,
        Map<String, Long> counters) {

    private static final int MAX_ENTRIES = 100;

    static NodeDetails of(GossipNode node, @Nullable ReplicatedTopic topic, Readings readings, String missing) {
        Map<String, String> members = new TreeMap<>();
        node.currentMembers()
                .forEach(member ->
                        members.put(member.name(), member.state().toString().toLowerCase(Locale.ROOT)));
        Map<String, String> entries = Map.of();
        int omitted = 0;
        if (topic instanceof ReadableTopic<?, ?> readable) {
            entries = entriesOf(readable);
            omitted = Math.max(0, readable.size() - MAX_ENTRIES);
        }
        return new NodeDetails(
                missing, members, entries, omitted, readings.counters(node.id().name()));
    }

    private static <K> Map<String, String> entriesOf(ReadableTopic<K, ?> topic) {
        Map<String, String> entries = new TreeMap<>();
        topic.keys().stream()
                .sorted(Comparator.comparing(String::valueOf))
                .limit(MAX_ENTRIES)
                .forEach(key -> {
                    Object held = topic.get(key);
                    if (held != null) {
                        entries.put(key.toString(), ShortText.of(held));
                    }
                });
        return entries;
    }
}
