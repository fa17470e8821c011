package io.fluxgossip.storm.features;

import static java.time.Duration.ofSeconds;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Checks a settled cluster without writes: its traffic returns to idle, and no state remains from its past. */
final class IdleChecker {

    /** Seconds for which traffic is measured. */
    private static final int WINDOW = 30;

    /** Longest retention of a plan with short retention, with a margin: removed elements stay for ten minutes. */
    private static final int AGEING = 900_000;

    /** "An exchange between equal nodes therefore takes at most 64 bytes in each direction". */
    private static final int IDLE_MESSAGE_BYTES = 64;

    private final World world;
    private final List<TopicChecker<?>> topics;

    IdleChecker(World world, List<TopicChecker<?>> topics) {
        this.world = world;
        this.topics = topics;
    }

    void check() {
        world.advanceUntil(() -> leftovers().isEmpty(), AGEING);
        leftovers().forEach((kind, message) -> world.check(false, kind, () -> message));
        Map<String, String> excess = excessTraffic();
        for (int retries = 3; retries > 0 && !excess.isEmpty(); retries--) {
            excess = excessTraffic();
        }
        excess.forEach((kind, message) -> world.check(false, kind, () -> message));
    }

    /** Returns the state that should be gone by now, by kind of violation. */
    private Map<String, String> leftovers() {
        Map<String, String> found = new TreeMap<>();
        for (Instance member : world.members()) {
            if (member.total("members") != world.members().size() - 1) {
                found.put("age: members remain", member + " counts " + member.total("members"));
            }
            if (member.gauge("keys", "events") > 0) {
                found.put("age: events remain", member + " keeps " + member.gauge("keys", "events"));
            }
            if (!world.plan.has(Feature.SHORT_RETENTION)) {
                continue;
            }
            for (String topic : member.topics.keySet()) {
                if (member.gauge("tombstones", topic) > 0) {
                    found.put("age: tombstones remain", member + " has " + member.gauge("tombstones", topic) + " in " + topic);
                }
            }
            for (TopicChecker<?> topic : topics) {
                if (topic.holders().contains(member) && topic.holders().stream().allMatch(topic::hasRoom)) {
                    long entries = member.gauge("keys", topic.name);
                    if (entries > topic.entriesNeeded(member)) {
                        found.put("age: entries remain in " + topic.name, topic.describe(member) + " in " + entries + " entries");
                    }
                }
            }
        }
        return found;
    }

    /** Measures one window, and returns the traffic that an idle cluster should not have, by kind of violation. */
    private Map<String, String> excessTraffic() {
        Map<String, Long> before = totals();
        world.advance(WINDOW * 1_000L);
        Map<String, Long> growth = new TreeMap<>(totals());
        growth.replaceAll((meter, total) -> total - before.getOrDefault(meter, 0L));
        ToLongFunction<String> grown = meter -> growth.getOrDefault(meter, 0L);
        Map<String, Boolean> holds = new TreeMap<>();
        holds.put("idle: entries are written", grown.applyAsLong("entries.pushed") + grown.applyAsLong("entries.applied") == 0);
        holds.put("idle: journal grows", grown.applyAsLong("journal.bytes") <= 0);
        // "Only if the summary differs, each topic is compared on its own", and it does while a member is full.
        if (topics.stream().allMatch(topic -> topic.holders().stream().allMatch(topic::hasRoom))
                && world.members().stream().noneMatch(Instance::isHeapFull)) {
            double exchanges = world.instances().stream().mapToDouble(IdleChecker::exchangesPerSecond).sum() * WINDOW;
            holds.put("idle: too many exchanges", grown.applyAsLong("exchanges.started") <= 1.2 * exchanges);
            holds.put("idle: too many messages", grown.applyAsLong("messages") <= 2 * 1.5 * exchanges);
            holds.put("idle: too many bytes", grown.applyAsLong("bytes.sent") <= 2 * 1.2 * exchanges * IDLE_MESSAGE_BYTES);
            // "An idle cluster opens few connections"
            holds.put("idle: too many dials", grown.applyAsLong("dials") <= exchanges / 4);
            growth.put("expected exchanges", (long) exchanges);
        }
        world.log("traffic of " + WINDOW + " s: " + growth);
        Map<String, String> found = new TreeMap<>();
        holds.entrySet().stream().filter(entry -> !entry.getValue()).forEach(entry -> found.put(entry.getKey(), "in " + WINDOW + " s: " + growth));
        return found;
    }

    /** "Several topics of one interval are compared by one hash". Probes have an interval of 1 s. */
    private static double exchangesPerSecond(Instance instance) {
        return Stream.concat(Stream.of(ofSeconds(1)), instance.topics.values().stream().map(topic -> topic.mode().interval()))
                .distinct()
                .mapToDouble(interval -> 1_000.0 / interval.toMillis())
                .sum();
    }

    private Map<String, Long> totals() {
        Map<String, Long> totals = new TreeMap<>();
        for (Instance instance : world.instances()) {
            for (String meter : List.of("entries.pushed", "entries.applied", "exchanges.started", "bytes.sent", "journal.bytes")) {
                totals.merge(meter, instance.total(meter), Long::sum);
            }
            totals.merge("messages", world.cluster.counts(instance.name).messages(), Long::sum);
            totals.merge("dials", world.cluster.counts(instance.name).dials(), Long::sum);
        }
        return totals;
    }
}
