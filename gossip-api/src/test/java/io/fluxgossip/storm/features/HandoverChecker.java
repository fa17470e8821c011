package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.LEAVE_AFTER_A_SILENT_CUT;
import static io.fluxgossip.storm.Exemption.LEAVE_NEEDS_AN_UNREACHABLE_MEMBER;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Codec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights.Access;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Checks leaves while some pairs of members can never connect. A leave must succeed within 3 s, unless its node has
 * values without an owner that only members behind such a cut could take. It must then name one of them. A successful
 * leave loses no such value that a staying member could keep.
 */
final class HandoverChecker implements Checker {

    /** The prefix of keys whose values end with their writer. */
    private static final String OWNED = "owned";

    /** Time for which a connection from before a silent cut may still be open. */
    private static final int HALF_OPEN = 100_000;

    private final World world;
    private final List<Shared> topics = new ArrayList<>();

    /** The keys that the leaving node held when it began, by topic. */
    private final Map<Shared, Set<String>> held = new LinkedHashMap<>();

    /** The members that the leaving node has to wait for, although it cannot give them the keys that they lack. */
    private final List<Instance> neededInVain = new ArrayList<>();

    private int writes;

    /** A topic with the names of its holders, and of the members that may write to it. */
    private record Shared(TopicSpec<String, String> spec, Set<String> holders, Predicate<String> writers) {
        Topic<String, String> on(Instance holder) {
            return holder.node.topic(spec);
        }

        boolean mayBeWrittenBy(Instance instance) {
            return writers.test(instance.name);
        }
    }

    HandoverChecker(World world) {
        this.world = world;
        Plan plan = world.plan;
        Mode mode = plan.choose("mode", List.of(Mode.sync(), Mode.async(ofSeconds(1)), Mode.async(ofMinutes(1))));
        // Groups of topics have the same holders, as those of one service do. Node n2 leaves first.
        for (int group = plan.choose("groups", 3); group >= 0; group--) {
            Set<String> holders = some("holders" + group, group == 0 ? "n2" : anyMember("holder" + group));
            Set<String> writers = some("writers" + group, plan.choose("writer" + group, List.copyOf(holders)));
            boolean hasReaders = plan.choose("readers" + group, 3) == 0;
            for (int left = plan.choose("topics" + group, List.of(1, 1, 5, 12)); left > 0; left--) {
                TopicSpec<String, String> spec = TopicSpec.of(group + "/" + left, Codec.utf8(), Codec.utf8());
                topics.add(new Shared(spec.mode(mode), holders, name -> !hasReaders || writers.contains(name)));
            }
        }
    }

    private String anyMember(String label) {
        return Step.nameOf(1 + world.plan.choose(label, world.plan.members()));
    }

    private Set<String> some(String label, String first) {
        Set<String> chosen = new TreeSet<>(Set.of(first));
        IntStream.range(0, world.plan.choose(label, 4)).forEach(further -> chosen.add(anyMember(label + further)));
        return chosen;
    }

    @Override
    public NodeSpec configure(NodeSpec spec, String name) {
        return spec.rights((node, topic) ->
                topics.stream().anyMatch(one -> one.spec.name().equals(topic) && !one.writers.test(node))
                        ? Access.READ
                        : Access.WRITE);
    }

    private List<Instance> holdersOf(Shared topic) {
        return world.members().stream()
                .filter(member -> topic.holders.contains(member.name) && !member.isLeaving)
                .toList();
    }

    /** The first write opens the topics, so some are opened when the cuts exist. */
    @Override
    public void perform(Step step, Instance instance) {
        for (Shared topic : step.action() == Action.WRITE_GROUPS ? topics : List.<Shared>of()) {
            for (Instance holder : holdersOf(topic)) {
                Topic<String, String> copy = topic.on(holder);
                int drawn = world.plan.choose("write " + ++writes, 6);
                if (topic.mayBeWrittenBy(holder) && drawn < 3) {
                    world.cluster.await(
                            copy.put((drawn == 0 ? OWNED : "k") + writes, "", drawn == 0 ? Put.owned() : Put.plain()));
                }
            }
        }
    }

    @Override
    public void beforeLeave(Instance leaver) {
        held.clear();
        neededInVain.clear();
        for (Shared topic : topics) {
            if (writes > 0 && topic.holders.contains(leaver.name)) {
                Set<String> keys = new TreeSet<>(topic.on(leaver).keys());
                keys.removeIf(key -> key.startsWith(OWNED) && topic.mayBeWrittenBy(leaver));
                held.put(topic, keys);
                neededInVain.addAll(neededInVain(leaver, topic, keys));
            }
        }
    }

    private List<Instance> neededInVain(Instance leaver, Shared topic, Set<String> keys) {
        List<Instance> others =
                holdersOf(topic).stream().filter(other -> !other.equals(leaver)).toList();
        Predicate<Instance> lacks = other -> !topic.on(other).keys().containsAll(keys);
        if (!topic.mayBeWrittenBy(leaver)) {
            // A reader's "leave() waits until they have them from a writer, or until its time limit."
            return others.stream().filter(lacks).toList();
        }
        List<Instance> keepers = others.stream().filter(topic::mayBeWrittenBy).toList();
        List<Instance> takers = keepers.isEmpty() ? others : keepers;
        return takers.stream().allMatch(lacks.and(other -> world.cutSince(leaver, other) <= world.now()))
                ? takers
                : List.of();
    }

    @Override
    public void left(Instance leaver, long since) {
        Throwable failure = leaver.leaveFailure;
        world.check(
                failure == null
                        || LEAVE_NEEDS_AN_UNREACHABLE_MEMBER.appliesIf(neededInVain.stream()
                                .anyMatch(member ->
                                        String.valueOf(failure.getMessage()).contains(member + " "))),
                Check.HANDOVER_FAILS_WITHOUT_NEED,
                () -> leaver + " needed " + neededInVain + ": " + failure);
        if (failure != null) {
            return;
        }
        long time = world.now() - since;
        world.check(
                time <= 3_000
                        || LEAVE_NEEDS_AN_UNREACHABLE_MEMBER.appliesIf(!neededInVain.isEmpty())
                        || LEAVE_AFTER_A_SILENT_CUT.appliesIf(
                                since < world.silentlyCutAt + HALF_OPEN && time <= 2_000 + 4_000 + 3_000),
                Check.HANDOVER_IS_LATE,
                () -> leaver + " began at " + since);
        held.forEach((topic, keys) -> {
            List<Instance> keepers =
                    holdersOf(topic).stream().filter(topic::mayBeWrittenBy).toList();
            if (topic.mayBeWrittenBy(leaver) && !keepers.isEmpty()) {
                world.check(
                        keys.stream()
                                .allMatch(key -> keepers.stream()
                                        .anyMatch(keeper -> topic.on(keeper).containsKey(key))),
                        Check.HANDOVER_LOSES_A_VALUE,
                        () -> leaver + " had " + keys + " in " + topic.spec.name());
            }
        });
    }
}
