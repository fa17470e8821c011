package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.CLEANUP_IS_STILL_SPREADING;
import static io.fluxgossip.storm.Exemption.FULL_MEMBER_IS_OFFERED_ENTRIES_LATE;
import static io.fluxgossip.storm.Exemption.NODE_LACKS_ROOM;
import static io.fluxgossip.storm.Exemption.PURGED_OWNED_VALUE_IS_OFFERED;
import static io.fluxgossip.storm.Exemption.READER_HOLDS_MORE;
import static io.fluxgossip.storm.Exemption.STATES_OF_FULL_MEMBERS_DIFFER;

import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.Coverage;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
        Map<Check, String> excess = excessTraffic();
        // Both the clean-up of merging topics and the retention of its deletes grow with the interval.
        for (long end = world.now() + world.plan.stretched(AGEING);
                world.now() < end && !leftovers().isEmpty(); ) {
            askForSizes();
            world.advance(10_000);
        }
        leftovers().forEach((check, message) -> world.check(false, check, () -> message));
        if (!excess.isEmpty()
                && PURGED_OWNED_VALUE_IS_OFFERED.appliesIf(
                        Stream.of(Feature.BUDGETS, Feature.OWNERS, Feature.SHORT_RETENTION)
                                .allMatch(world.plan::has))) {
            world.advance(Math.max(0, world.crashedAt + world.plan.forgetAfter() - world.now()));
        }
        for (long retries = world.plan.stretched(3);
                !excess.isEmpty() && CLEANUP_IS_STILL_SPREADING.appliesIf(retries > 0);
                retries--) {
            excess = excessTraffic();
        }
        // No other kind of traffic gets this time.
        long windows = world.plan.has(Feature.FEW_LINKS) && !hasEveryMemberRoom() ? world.plan.stretched(7) : 0;
        for (;
                excess.keySet().equals(Set.of(Check.IDLE_ENTRIES_ARE_PUSHED))
                        && FULL_MEMBER_IS_OFFERED_ENTRIES_LATE.appliesIf(windows > 0);
                windows--) {
            excess = excessTraffic();
        }
        excess.forEach((check, message) -> world.check(false, check, () -> message));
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
    private Map<Check, String> leftovers() {
        Map<Check, String> found = new TreeMap<>();
        for (Instance member : world.members()) {
            expect(
                    found,
                    member.total("members") == world.members().size() - 1,
                    Check.AGE_MEMBERS_REMAIN,
                    () -> member + " counts " + member.total("members"));
            if (member.topics.containsKey("events")) {
                expect(
                        found,
                        member.gauge("keys", "events") == 0,
                        Check.AGE_EVENTS_REMAIN,
                        () -> member + " keeps " + member.gauge("keys", "events"));
            }
            if (!world.plan.has(Feature.SHORT_RETENTION)) {
                continue;
            }
            for (String topic : member.topics.keySet()) {
                long tombstones = member.gauge("tombstones", topic);
                // "The members remember the number of its last event for a day."
                expect(
                        found,
                        tombstones <= (topic.equals("events") ? world.starts : 0),
                        Check.AGE_TOMBSTONES_REMAIN,
                        () -> member + " has " + tombstones + " in " + topic);
            }
            for (TopicChecker<?> topic : topics) {
                Long held = bytes.get(List.of(member.name, topic.name));
                if (held != null && topic.holders().contains(member)) {
                    expect(
                            found,
                            held <= ENTRY_BYTES * topic.entriesNeeded(member)
                                    || NODE_LACKS_ROOM.appliesIf(
                                            !topic.holders().stream().allMatch(topic::hasRoom)),
                            Check.AGE_ENTRIES_REMAIN,
                            () -> topic.name + ": " + topic.describe(member) + " in " + held + " bytes");
                }
            }
        }
        return found;
    }

    private static void expect(Map<Check, String> found, boolean holds, Check check, Supplier<String> message) {
        Coverage.count(check);
        if (!holds) {
            found.put(check, message.get());
        }
    }

    private boolean hasEveryMemberRoom() {
        return topics.stream().allMatch(topic -> topic.holders().stream().allMatch(topic::hasRoom))
                && world.checkers.stream().allMatch(Checker::hasEveryMemberRoom)
                && world.members().stream().noneMatch(Instance::isHeapFull);
    }

    /** Measures one window, and returns the traffic that an idle cluster should not have, by kind of violation. */
    private Map<Check, String> excessTraffic() {
        Map<String, Long> before = totals();
        world.advance(WINDOW * 1_000L);
        Map<String, Long> growth = new TreeMap<>(totals());
        growth.replaceAll((meter, total) -> total - before.getOrDefault(meter, 0L));
        ToLongFunction<String> grown = meter -> growth.getOrDefault(meter, 0L);
        boolean lacksRoom = !hasEveryMemberRoom();
        boolean doesReaderHoldMore = world.checkers.stream()
                .anyMatch(checker -> checker instanceof FeedChecker feed && feed.doesReaderHoldMore());
        boolean mayOfferLate = lacksRoom
                && (world.plan.has(Feature.TOPOLOGIES)
                        || (world.plan.has(Feature.LARGE_CLUSTER) && grown.applyAsLong("dials") > 0));
        BooleanSupplier doStatesDiffer = () ->
                STATES_OF_FULL_MEMBERS_DIFFER.appliesIf(lacksRoom) || READER_HOLDS_MORE.appliesIf(doesReaderHoldMore);
        double exchanges = expectedExchanges(world.instances());
        growth.put("expected exchanges", (long) exchanges);
        world.log("traffic of " + WINDOW + " s: " + growth);
        Supplier<String> message = () -> "in " + WINDOW + " s: " + growth;

        Map<Check, String> found = new TreeMap<>();
        expect(found, grown.applyAsLong("entries.applied") == 0, Check.IDLE_ENTRIES_ARE_WRITTEN, message);
        expect(
                found,
                grown.applyAsLong("entries.pushed") == 0
                        || FULL_MEMBER_IS_OFFERED_ENTRIES_LATE.appliesIf(mayOfferLate)
                        || READER_HOLDS_MORE.appliesIf(doesReaderHoldMore),
                Check.IDLE_ENTRIES_ARE_PUSHED,
                message);
        expect(found, grown.applyAsLong("journal.bytes") <= 0, Check.IDLE_JOURNAL_GROWS, message);
        expect(
                found,
                grown.applyAsLong("exchanges.started") <= 1.2 * expectedExchanges(world.members())
                        || doStatesDiffer.getAsBoolean(),
                world.plan.has(Feature.OBSERVERS)
                        ? Check.OBSERVER_MEMBERS_EXCHANGE_MORE
                        : Check.IDLE_TOO_MANY_EXCHANGES,
                message);
        // "Beyond a round trip of 500 ms, probes time out before their answers arrive, and are repeated."
        double messagesPerExchange = world.roundTrips(1) > 500 ? 5 : 3;
        expect(
                found,
                grown.applyAsLong("messages") <= messagesPerExchange * exchanges || doStatesDiffer.getAsBoolean(),
                Check.IDLE_TOO_MANY_MESSAGES,
                message);
        // Exchanges use "the open connections; one exchange in twenty opens another".
        expect(
                found,
                grown.applyAsLong("dials") <= exchanges / 4 || doStatesDiffer.getAsBoolean(),
                Check.IDLE_TOO_MANY_DIALS,
                message);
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
                Collections.nCopies(HIDDEN_TOPICS + (world.plan.has(Feature.ORDERED) ? 1 : 0), Mode.DEFAULT_INTERVAL)
                        .stream(),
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
