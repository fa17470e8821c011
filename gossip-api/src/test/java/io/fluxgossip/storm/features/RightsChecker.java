package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.PUSH_REPAIRS_THE_TREE;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/** Checks that members that may only read get each value, addition and event in time, and cause no refusals. */
final class RightsChecker implements Checker {

    private static final List<Mode> MODES = List.of(Mode.sync(), Mode.async(ofSeconds(1)));

    /** Time after which a member requests a push that its branch of the tree has not brought. */
    private static final int GRAFT_AFTER = 500;

    private enum Rules {
        EQUAL,
        /** The rule of a writer lists only the other writers. */
        ONLY_OTHERS,
        /** The readers have no rule. */
        ON_WRITERS,
        /** Half of the nodes have no rule yet. */
        ROLLING_OUT
    }

    private record Copy(
            Topic<String, String> values,
            CounterTopic<String> sums,
            EventTopic<String> events,
            List<String> received) {}

    private final World world;
    private final Plan plan;
    private final Rules rules;
    private final boolean usesTree;
    private final Mode firstMode;
    private final Map<Instance, Copy> copies = new LinkedHashMap<>();
    private Mode mode;
    private long switchedAt = -World.SPREAD;
    private int writes;

    /** Whether the next slow write may have to repair the tree. */
    private boolean mayGraft;

    RightsChecker(World world) {
        this.world = world;
        plan = world.plan;
        rules = plan.choose("equal rules", 2) == 0 ? Rules.EQUAL : plan.choose("rules", List.of(Rules.values()));
        usesTree = plan.choose("tree", 4) == 0;
        firstMode = plan.choose("mode for readers", MODES);
        mode = firstMode;
    }

    /** Returns the number of members that may write, which are the first ones. */
    static int writersOf(Plan plan) {
        return plan.choose("writers", List.of(1, 2, 2, plan.members() / 2, plan.members() - 1));
    }

    static boolean isReader(String name, Plan plan) {
        return plan.has(Feature.MANY_READERS) && Integer.parseInt(name.substring(1)) > writersOf(plan);
    }

    private boolean doRulesAgree() {
        return rules == Rules.EQUAL || rules == Rules.ONLY_OTHERS;
    }

    @Override
    public NodeSpec configure(NodeSpec spec, String name) {
        Predicate<String> isRefused = switch (rules) {
            case EQUAL -> other -> isReader(other, plan);
            case ONLY_OTHERS -> other -> isReader(other, plan) || other.equals(name);
            case ON_WRITERS -> other -> isReader(other, plan) && !isReader(name, plan);
            case ROLLING_OUT -> other -> isReader(other, plan) && plan.choose("rule of " + name, 2) == 0;
        };
        return spec.rights(Rights.readOnly(isRefused).with(FeedChecker.NAME, Rights.ALL));
    }

    @Override
    public void open(Instance instance) {
        Codec<String> text = Codec.utf8();
        Dissemination pushes = usesTree ? Dissemination.tree() : Dissemination.auto();
        Copy copy = new Copy(
                instance.node.topic(
                        TopicSpec.of("texts", text, text).mode(firstMode).dissemination(pushes)),
                instance.node.topic(TopicSpec.counter("sums", text).mode(firstMode)),
                instance.node.topic(
                        TopicSpec.events("news", text).mode(firstMode).keep(ofMinutes(2))),
                new ArrayList<>());
        copies.put(instance, copy);
        copy.events.payloads().subscribe(copy.received::add);
        List.of(copy.values, copy.sums, copy.events)
                .forEach(topic -> topic.ready()
                        .subscribe(
                                null,
                                closed -> {},
                                () -> world.check(
                                        topic.mode().equals(mode),
                                        Check.RIGHTS_READY_IN_ANOTHER_MODE,
                                        instance::toString)));
    }

    private List<Copy> running() {
        return copies.entrySet().stream()
                .filter(copy -> copy.getKey().isUp())
                .sorted(Comparator.comparingInt(copy -> copy.getKey().number))
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public void observe() {
        boolean hasChanged = world.calmFor() == 0 && writes > 0;
        mayGraft |= usesTree ? hasChanged : plan.members() > 32 && world.disturbedAt == world.now();
    }

    @Override
    public void perform(Step step, Instance instance) {
        Copy own = copies.get(instance);
        if (own != null && step.action() == Action.SWITCH_FOR_READERS) {
            mode = MODES.get(mode.pushes() ? 1 : 0);
            switchedAt = world.now();
            mayGraft |= usesTree;
            List.of(own.values, own.sums, own.events)
                    .forEach(topic -> world.cluster.await(topic.switchTo(mode, Scope.CLUSTER)));
        } else if (own != null && step.action() == Action.WRITE_FOR_READERS) {
            String key = "k" + ++writes;
            world.cluster.await(Mono.when(own.values.put(key, "v"), own.sums.add("sum", 1), own.events.publish(key)));
            long faultAt = Math.max(Math.max(world.disturbedAt, world.crashedAt), switchedAt);
            // A step with the amount 0 does not wait, so that a leave has something to hand over.
            if (step.amount() > 0 && world.calmFor() > World.TICK && faultAt <= world.now() - World.SPREAD) {
                expectPromptly(key);
            }
        }
    }

    private void expectPromptly(String key) {
        long delay = world.cluster
                .runUntil(() -> running().stream()
                        .allMatch(copy -> copy.values.size() == writes
                                && Long.valueOf(writes).equals(copy.sums.get("sum"))
                                && copy.received.contains(key)))
                .toMillis();
        // While rules differ, a write may need several exchanges.
        boolean isDirect = plan.members() < 32 && !plan.has(Feature.ZONES) && !usesTree;
        long limit = mode.pushes() && (doRulesAgree() || isDirect) ? 100 : doRulesAgree() ? 10_000 : 30_000;
        world.check(
                delay <= limit || PUSH_REPAIRS_THE_TREE.appliesIf(mayGraft && delay <= limit + GRAFT_AFTER),
                Check.RIGHTS_WRITE_IS_LATE,
                () -> key + " took " + delay + " ms in " + mode + " with " + rules);
        mayGraft &= delay <= limit;
    }

    @Override
    public void left(Instance leaver, long since) {
        world.check(leaver.leaveFailure == null, Check.RIGHTS_LEAVE_FAILS, () -> leaver + ": " + leaver.leaveFailure);
    }

    @Override
    public void settled() {
        Topic<String, String> written = running().getFirst().values;
        Topic<String, String> read = running().getLast().values;
        world.cluster.await(written.put("confirmed", "v", Put.heldBy(Ack.holders(), ofSeconds(40))));
        expectHolders("confirmed", running().size());
        world.cluster.await(written.put("converged", "v"));
        world.cluster.await(read.converged(Ack.holders()).next().timeout(ofSeconds(40), world.cluster.scheduler()));
        expectHolders("converged", running().size());
        for (Copy copy : running()) {
            world.check(
                    copy.received.stream().allMatch(key -> Collections.frequency(copy.received, key) == 1),
                    Check.EVENTS_TWICE_OR_OUT_OF_ORDER,
                    copy.received::toString);
        }
        if (doRulesAgree()) {
            world.check(refusals() == 0, Check.RIGHTS_WRONG_NUMBER_OF_REFUSALS, () -> refusals() + " without a cause");
            world.cluster.await(read.put("forbidden", "v"));
            world.advance(5_000);
            world.check(refusals() > 0, Check.RIGHTS_WRONG_NUMBER_OF_REFUSALS, () -> "none for the write of a reader");
            expectHolders("forbidden", 1);
        }
    }

    private long refusals() {
        return copies.keySet().stream()
                .mapToLong(instance -> instance.total("refused"))
                .sum();
    }

    private void expectHolders(String key, int expected) {
        long holders =
                running().stream().filter(copy -> copy.values.containsKey(key)).count();
        world.check(
                holders == expected, Check.RIGHTS_WRONG_HOLDERS, () -> holders + " hold " + key + ", not " + expected);
    }
}
