package io.fluxgossip.storm.features;

import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Checks a settled cluster without writes: its traffic returns to idle, and no state remains from its past. */
final class IdleChecker {

    /** Seconds for which traffic is measured. */
    private static final int WINDOW = 30;

    /** Longest retention of a plan with short retention, with a margin: removed elements stay for ten minutes. */
    private static final int AGEING = 900_000;

    /** Bytes of key and value that an entry of the storm has at most. */
    private static final int ENTRY_BYTES = 48;

    /** The built-in topic, and those of the shards and the singleton. */
    private static final int HIDDEN_TOPICS = 3;

    private static final String PUSHED = "idle: entries are pushed";

    private final World world;
    private final List<TopicChecker<?>> topics;

    /** The bytes of all keys and values that members have reported, by member and topic. */
    private final Map<List<String>, Long> bytes = new HashMap<>();

    IdleChecker(World world, List<TopicChecker<?>> topics) {
        this.world = world;
        this.topics = topics;
    }

    void check() {
        askForSizes();
        Map<String, String> excess = excessTraffic();
        // Both the clean-up of merging topics and the retention of its deletes grow with the interval.
        for (long end = world.now() + world.plan.stretched(AGEING);
                world.now() < end && !leftovers().isEmpty(); ) {
            askForSizes();
            world.advance(10_000);
        }
        leftovers().forEach((kind, message) -> world.check(false, kind, () -> message));
        // A node that is short of heap purges the entry of a crashed owner, which the others offer until they forget
        // it.
        if (!excess.isEmpty()
                && Stream.of(Feature.BUDGETS, Feature.OWNERS, Feature.SHORT_RETENTION)
                        .allMatch(world.plan::has)) {
            world.advance(Math.max(0, world.crashedAt + world.plan.forgetAfter() - world.now()));
        }
        // A clean-up write may still be spreading.
        for (long retries = world.plan.stretched(3); retries > 0 && !excess.isEmpty(); retries--) {
            excess = excessTraffic();
        }
        // A member with little room requests refused entries again "only at the 1st, 2nd, 4th, 8th... check". With few
        // links they are pushed later, whenever it meets a member that holds them. No other kind of traffic gets this
        // time.
        long windows = world.plan.has(Feature.FEW_LINKS) && !hasEveryMemberRoom() ? world.plan.stretched(7) : 0;
        for (; windows > 0 && excess.keySet().equals(Set.of(PUSHED)); windows--) {
            excess = excessTraffic();
        }
        excess.forEach((kind, message) -> world.check(false, kind, () -> message));
    }

    private void askForSizes() {
        if (world.plan.has(Feature.SHORT_RETENTION) && !world.plan.has(Feature.FEW_LINKS)) {
            world.members().stream()
                    .limit(2)
                    .forEach(asking -> asking.node
                            .topicsOfMembers()
                            .subscribe(answer -> answer.topics()
                                    .forEach(topic ->
                                            bytes.put(List.of(answer.member().name(), topic.name()), topic.bytes()))));
            world.advance(World.TICK);
        }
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
                // "The members remember the number of its last event for a day."
                if (member.gauge("tombstones", topic) > (topic.equals("events") ? world.starts : 0)) {
                    found.put(
                            "age: tombstones remain",
                            member + " has " + member.gauge("tombstones", topic) + " in " + topic);
                }
            }
            for (TopicChecker<?> topic : topics) {
                long held = bytes.getOrDefault(List.of(member.name, topic.name), 0L);
                if (topic.holders().contains(member)
                        && topic.holders().stream().allMatch(topic::hasRoom)
                        && held > ENTRY_BYTES * topic.entriesNeeded(member)) {
                    found.put(
                            "age: entries remain in " + topic.name, topic.describe(member) + " in " + held + " bytes");
                }
            }
        }
        return found;
    }

    private boolean hasEveryMemberRoom() {
        return topics.stream().allMatch(topic -> topic.holders().stream().allMatch(topic::hasRoom))
                && world.checkers.stream().allMatch(Checker::hasEveryMemberRoom)
                && world.members().stream().noneMatch(Instance::isHeapFull);
    }

    /** Measures one window, and returns the traffic that an idle cluster should not have, by kind of violation. */
    private Map<String, String> excessTraffic() {
        Map<String, Long> before = totals();
        world.advance(WINDOW * 1_000L);
        Map<String, Long> growth = new TreeMap<>(totals());
        growth.replaceAll((meter, total) -> total - before.getOrDefault(meter, 0L));
        ToLongFunction<String> grown = meter -> growth.getOrDefault(meter, 0L);
        Map<String, Boolean> holds = new TreeMap<>();
        boolean hasEveryMemberRoom = hasEveryMemberRoom();
        // If a reader holds a write that no writer has, "exchanges with them keep finding that difference".
        boolean doesReaderHoldMore = world.checkers.stream()
                .anyMatch(checker -> checker instanceof FeedChecker feed && feed.doesReaderHoldMore());
        // "A full member behind full neighbours is sent a write only when it first meets a member that holds it."
        boolean mayOfferLate = !hasEveryMemberRoom
                && (world.plan.has(Feature.TOPOLOGIES)
                        || (world.plan.has(Feature.LARGE_CLUSTER) && grown.applyAsLong("dials") > 0));
        holds.put("idle: entries are written", grown.applyAsLong("entries.applied") == 0);
        holds.put(PUSHED, grown.applyAsLong("entries.pushed") == 0 || mayOfferLate || doesReaderHoldMore);
        holds.put("idle: journal grows", grown.applyAsLong("journal.bytes") <= 0);
        // "Only if the summary differs, each topic is compared on its own", and it does while states differ.
        if (hasEveryMemberRoom && !doesReaderHoldMore) {
            double exchanges = expectedExchanges(world.instances());
            double ofMembers = expectedExchanges(world.members());
            String kind =
                    world.plan.has(Feature.OBSERVERS) ? "observer: members exchange more" : "idle: too many exchanges";
            holds.put(kind, grown.applyAsLong("exchanges.started") <= 1.2 * ofMembers);
            // "Beyond a round trip of 500 ms, probes time out before their answers arrive, and are repeated."
            double messagesPerExchange = world.roundTrips(1) > 500 ? 5 : 3;
            holds.put("idle: too many messages", grown.applyAsLong("messages") <= messagesPerExchange * exchanges);

            // Exchanges use "the open connections; one exchange in twenty opens another".
            holds.put("idle: too many dials", grown.applyAsLong("dials") <= exchanges / 4);
            growth.put("expected exchanges", (long) exchanges);
        }
        world.log("traffic of " + WINDOW + " s: " + growth);
        Map<String, String> found = new TreeMap<>();
        holds.entrySet().stream()
                .filter(entry -> !entry.getValue())
                .forEach(entry -> found.put(entry.getKey(), "in " + WINDOW + " s: " + growth));
        return found;
    }

    /** Adds that "all members together probe each observer about once per interval". */
    private double expectedExchanges(List<Instance> starters) {
        int observers = world.instances().size() - world.members().size();
        return (starters.stream().mapToDouble(this::exchangesPerSecond).sum() + observers) * WINDOW;
    }

    /**
     * "Several topics of one interval are compared by one hash". That hash differs between nodes that have different
     * intervals or other settings for a topic, and then "each topic is compared on its own".
     */
    private double exchangesPerSecond(Instance instance) {
        boolean areIntervalsEqual = !instance.isObserver()
                && world.members().stream()
                        .allMatch(other -> other.topics.values().stream()
                                .allMatch(topic -> topic.mode()
                                        .interval()
                                        .equals(instance.topics
                                                .getOrDefault(topic.name(), topic)
                                                .mode()
                                                .interval())));
        Stream<Duration> intervals = Stream.concat(
                Collections.nCopies(HIDDEN_TOPICS + (world.plan.has(Feature.ORDERED) ? 1 : 0), Mode.DEFAULT_INTERVAL).stream(),
                instance.topics.values().stream().map(topic -> topic.mode().interval()));
        // With a topology, async mode "takes one more exchange in each interval".
        Stream<Duration> visits = instance.topics.values().stream()
                .filter(topic ->
                        !topic.mode().pushes() && world.topologyOf(topic.name()).isPresent())
                .map(topic -> topic.mode().interval());
        // It visits a random holder "in one of two" rounds while "a neighbour is not connected".
        Stream<Duration> detours = instance.topics.values().stream()
                .filter(topic -> world.plan.has(Feature.FEW_LINKS)
                        && world.topologyOf(topic.name()).isPresent())
                .map(topic -> topic.mode().interval().multipliedBy(2));
        // "Requests and responses beyond deltaBytes follow in a further exchange."
        boolean isOneExchange = areIntervalsEqual && !world.plan.has(Feature.TINY_MESSAGES);
        return Stream.of(isOneExchange ? intervals.distinct() : intervals, visits, detours)
                .flatMap(kind -> kind)
                .mapToDouble(interval -> 1_000.0 / interval.toMillis())
                .sum();
    }

    private Map<String, Long> totals() {
        Map<String, Long> totals = new TreeMap<>();
        for (Instance instance : world.instances()) {
            for (String meter : List.of("entries.pushed", "entries.applied", "exchanges.started", "journal.bytes")) {
                totals.merge(meter, instance.isObserver() ? 0 : instance.total(meter), Long::sum);
            }
            totals.merge("messages", world.cluster.counts(instance.name).messages(), Long::sum);
            totals.merge("dials", world.cluster.counts(instance.name).dials(), Long::sum);
        }
        return totals;
    }
}
