package io.fluxgossip.storm.features;

import io.fluxgossip.storm.Regions;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Draws single steps, and episodes that single steps would rarely form. */
final class Script {
    private final Plan plan;
    private final SplittableRandom random;
    private final List<Action> actions = new ArrayList<>();
    private final List<Action> writes = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();

    Script(Plan plan, SplittableRandom random) {
        this.plan = plan;
        this.random = random;
        for (Action action : Action.values()) {
            if (plan.features().containsAll(action.needs)) {
                actions.addAll(Collections.nCopies(action.weight, action));
            }
        }
        if (plan.has(Feature.SHARDS) || plan.has(Feature.SINGLETON)) {
            actions.addAll(Collections.nCopies(8, Action.WRITE_ROW));
            actions.addAll(Collections.nCopies(3, Action.TOGGLE_CANDIDATE));
        }
        actions.stream().filter(Script::isWrite).forEach(writes::add);
    }

    private static boolean isWrite(Action action) {
        return action.compareTo(Action.PUBLISH) <= 0 || action == Action.WRITE_ROW;
    }

    List<Step> draw(Preset preset) {
        switch (preset) {
            case ORDERED -> {
                rollingUpdate();
                crashWhileStoringSteps();
                randomSteps();
            }
            case EVENTS -> {
                startAmongEvents();
                randomSteps();
            }
            case MERGING -> {
                favour(Action.CRASH, Action.START, Action.PARTITION);
                removeOnStartingNode();
                randomSteps();
                removeOnStartingNode();
            }
            case DISKS -> {
                favour(Action.CRASH, Action.CRASH, Action.START, Action.START, Action.SET_DISK, Action.REMOVE);
                randomSteps();
            }
            case OWNERS -> {
                favour(Action.PUT_OWNED, Action.PUT_OWNED, Action.PARTITION);
                removeWhileCutOff();
                randomSteps();
            }
            case REPLACEMENTS -> replaceDuringOutages();
            case RIGHTS -> changeReadersAndWriters();
            case LEAVES -> leaveBehindCuts();
            case ACTIVE_COUNTERS -> countDuringRestarts();
            case MUTE_HOLDERS -> muteEachMember();
            default -> randomSteps();
        }
        return steps;
    }

    private void favour(Action... frequent) {
        for (Action action : frequent) {
            actions.addAll(Collections.nCopies(plan.features().containsAll(action.needs) ? 6 : 0, action));
        }
    }

    private void randomSteps() {
        write(random.nextInt(12));
        replaceSomeMembers();
        startRegion();
        for (int left = random.nextInt(20, 70); left > 0; left--) {
            switch (random.nextInt(70)) {
                case 0 -> rollingUpdate();
                case 1 -> crashLoop();
                case 2 -> fullRestart();
                case 3 -> longPartition();
                case 4 -> longPause();
                default -> add(actions.get(random.nextInt(actions.size())), member());
            }
            int kind = random.nextInt(30);
            if (kind >= 8) {
                waitUpTo(kind == 29 ? 90_000 : kind > 25 ? 15_000 : kind > 18 ? 2_000 : 200);
            }
        }
    }

    private int lowerOfTwoDraws(int bound) {
        int first = random.nextInt(bound);
        return Math.min(first, random.nextInt(bound));
    }

    private void add(Action action, int member) {
        boolean hitsObserver = plan.has(Feature.OBSERVERS) && random.nextInt(4) == 0;
        int node = hitsObserver && (action == Action.PAUSE || action == Action.SET_CLOCK) ? 0 : member;
        int target = switch (action) {
            case PARTITION -> random.nextInt(2 << Math.min(plan.members(), Step.SIDE_BITS - 1));
            case CUT_PAIR, CUT_ONE_WAY -> member();
            default -> lowerOfTwoDraws(8);
        };
        int amount = switch (action) {
            case PAUSE -> random.nextInt(random.nextBoolean() ? 5_000 : 60_000);
            case LIMIT_LINE -> 40 + 4 * random.nextInt(60);
            case PUT_EXPIRING -> random.nextInt(500, 60_000);
            case SET_CLOCK -> random.nextInt(-1, 2) * random.nextInt(random.nextBoolean() ? 20_000 : 150_000);
            default -> random.nextInt(60);
        };
        steps.add(new Step(action, node, target, amount));
        if (action == Action.BURST) {
            disturbTransfer(member);
        }
        if (isWrite(action) && plan.has(Feature.ACKS) && random.nextInt(3) == 0) {
            add(Action.CONFIRM, member);
        }
        if (isWrite(action) && plan.has(Feature.AWAIT) && random.nextInt(4) == 0) {
            add(Action.AWAIT, member());
        }
    }

    private void rollingUpdate() {
        for (int node = 1; plan.has(Feature.ROLLING_UPDATES) && node <= Math.min(plan.members(), 12); node++) {
            add(Action.LEAVE, node);
            waitUpTo(4_000);
            add(Action.START, node);
            write(2);
            waitUpTo(4_000);
        }
    }

    /** Lets a member with a slow disk crash about when it stores a step of all its rows. */
    private void crashWhileStoringSteps() {
        for (int left = 2; OrderChecker.hasLargeSteps(plan) && left > 0; left--) {
            int node = member();
            steps.add(World.Disk.SLOW.stepOn(node));
            steps.add(new Step(Action.WRITE_STEP, node, 0, OrderChecker.PUT_ALL_ROWS));
            waitUpTo(1_200);
            add(Action.CRASH, node);
            add(Action.START, node);
            waitUpTo(4_000);
            steps.add(World.Disk.SOUND.stepOn(node));
        }
    }

    /** Lets members leave before the first fault, when nothing excuses a slow or incomplete handover. */
    private void replaceSomeMembers() {
        for (int left = 3; (plan.has(Feature.SLOW_MODES) || plan.has(Feature.LARGE_TOPIC)) && left > 0; left--) {
            int node = member();
            add(Action.LEAVE, node);
            steps.add(Step.waiting(LeaveChecker.LIMIT));
            add(Action.START, node);
            write(4);
            waitUpTo(15_000);
        }
    }

    /** Lets the members of the last region start together, before a fault can excuse a missing write. */
    private void startRegion() {
        if (plan.has(Feature.REGIONS)) {
            Regions regions = plan.regions();
            List<Integer> region = IntStream.rangeClosed(1, plan.members())
                    .filter(node -> regions.regionOf(node) == regions.last())
                    .boxed()
                    .toList();
            region.forEach(node -> add(Action.LEAVE, node));
            steps.add(Step.waiting(20_000));
            for (int node : region) {
                write(2);
                add(Action.START, node);
                waitUpTo(3_000);
            }
            waitUpTo(10_000);
        }
    }

    private void crashLoop() {
        int node = member();
        for (int left = random.nextInt(3, 7); plan.has(Feature.CRASH_LOOPS) && left > 0; left--) {
            add(Action.CRASH, node);
            waitUpTo(5_000);
            add(Action.START, node);
            write(1);
            waitUpTo(5_000);
        }
    }

    private void disturbTransfer(int source) {
        write(random.nextInt(8));
        waitUpTo(2_000);
        List<Action> faults = List.of(Action.PAUSE, Action.CRASH, Action.LIMIT_LINE);
        int drawn = random.nextInt(2 * faults.size());
        if (drawn < faults.size() && plan.features().containsAll(faults.get(drawn).needs)) {
            add(faults.get(drawn), source);
        }
    }

    private void fullRestart() {
        if (plan.has(Feature.FULL_RESTARTS)) {
            IntStream.rangeClosed(1, plan.members()).forEach(node -> add(Action.CRASH, node));
            waitUpTo(30_000);
            int first = member();
            for (int i = 0; i < plan.members(); i++) {
                add(Action.START, 1 + (first + i) % plan.members());
                waitUpTo(1_000);
            }
        }
    }

    /** Adds a partition that outlasts twice the short retention, while members on both sides depart. */
    private void longPartition() {
        if (plan.has(Feature.PARTITIONS)) {
            add(Action.PARTITION, 1);
            write(6);
            waitUpTo(5_000);
            for (int left = random.nextInt(4); left > 0; left--) {
                int node = member();
                add(plan.has(Feature.LEAVES) ? Action.LEAVE : Action.CRASH, node);
                waitUpTo(10_000);
                add(Action.START, random.nextBoolean() ? node : member());
            }
            outlastRetention();
            write(3);
            add(Action.HEAL, 1);
        }
    }

    private void longPause() {
        if (plan.has(Feature.PAUSES)) {
            int node = plan.has(Feature.OBSERVERS) && random.nextBoolean() ? 0 : member();
            int millis = random.nextInt(40_000, 150_000);
            steps.add(new Step(Action.PAUSE, node, 0, millis));
            write(5);
            steps.add(Step.waiting(millis));
            waitUpTo(5_000);
            write(5);
        }
    }

    /** Lets events and subscriptions meet a topic that is not ready yet. */
    private void startAmongEvents() {
        int node = member();
        add(Action.CRASH, node);
        add(Action.PUBLISH, member());
        waitUpTo(30_000);
        add(Action.START, node);
        for (int left = 3; left > 0; left--) {
            add(Action.PUBLISH, member());
            waitUpTo(100);
            add(Action.SUBSCRIBE, node);
        }
    }

    /** Lets other nodes write just before and after a removal that waits for its topic to be ready. */
    private void removeOnStartingNode() {
        int node = member();
        Action write = oneOf(List.of(Action.WRITE_SET, Action.WRITE_SIBLINGS, Action.WRITE_MERGED));
        add(Action.CRASH, node);
        steps.add(new Step(write, member(), 0, ItemChecker.ADDITION));
        add(Action.START, node);
        steps.add(new Step(write, node, 0, ItemChecker.CONTESTED_REMOVAL));
    }

    /** Lets an owner remove some of its values while the others hide them. */
    private void removeWhileCutOff() {
        int owner = member();
        IntStream.range(0, 6).forEach(key -> steps.add(new Step(Action.PUT_OWNED, owner, key, 0)));
        waitUpTo(10_000);
        isolate(owner);
        steps.add(Step.waiting(30_000));
        IntStream.range(0, 3).forEach(_ -> add(Action.REMOVE, owner));
        add(Action.HEAL, 1);
        waitUpTo(20_000);
    }

    /** Writes the same keys again and again, while one member at a time has a thin line, is cut off or is down. */
    private void replaceDuringOutages() {
        overwrite();
        for (int round = 0; round < 4; round++) {
            waitUpTo(30_000);
            int node = member();
            switch (random.nextInt(plan.has(Feature.DURABLE) ? 5 : 3)) {
                case 0 -> steps.add(new Step(Action.LIMIT_LINE, node, 0, random.nextInt(3, 10)));
                case 1 -> isolate(node);
                case 2 -> steps.add(new Step(Action.CUT_PAIR, node, member(), 0));
                default -> add(Action.LEAVE, node);
            }
            overwrite();
            write(1);
            boolean isLongest = round == 1 && plan.seed() % 20 == 0;
            steps.add(Step.waiting(isLongest ? 4_200_000 : oneOf(List.of(5_000, 45_000, 45_000, 100_000, 720_000))));
            add(Action.HEAL, 1);
            add(Action.START, node);
            overwrite();
        }
    }

    private void overwrite() {
        for (int left = 30; left > 0; left--) {
            steps.add(new Step(oneOf(writes), member(), random.nextInt(36), ItemChecker.ADDITION));
            waitUpTo(10);
        }
    }

    /** Writes before and after each of a few changes, and leaves the cluster time to recover from each. */
    private void changeReadersAndWriters() {
        int writers = RightsChecker.writersOf(plan);
        steps.add(Step.waiting(oneOf(List.of(8_000, 40_000))));
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            for (int write = 0; write < 4; write++) {
                add(Action.WRITE_FOR_READERS, random.nextInt(1, writers + 1));
                steps.add(Step.waiting(oneOf(List.of(10, 200, 3_000))));
            }
            if (left > 1) {
                // "A write survives its writer only if it has reached another member that may write".
                change(random.nextInt(writers == 1 ? 2 : 1, plan.members() + 1), random.nextInt(1, writers + 1));
            }
        }
    }

    private void change(int node, int writer) {
        Action change =
                oneOf(List.of(Action.SWITCH_FOR_READERS, Action.LEAVE, Action.CRASH, Action.PARTITION, Action.LOSS));
        if (change == Action.LEAVE) {
            steps.add(new Step(Action.WRITE_FOR_READERS, writer, 0, 0));
        }
        add(change, change == Action.SWITCH_FOR_READERS ? writer : node);
        steps.add(new Step(Action.WRITE_FOR_READERS, writer, 0, 0));
        steps.add(Step.waiting(random.nextInt(15_000, 20_000)));
        add(Action.HEAL, 1);
        add(Action.START, node);
        steps.add(Step.waiting(World.SPREAD + World.TICK));
    }

    /** Cuts some pairs for good, and lets up to three members leave. All reach n1, so none is taken for failed. */
    private void leaveBehindCuts() {
        List<Integer> running =
                new ArrayList<>(IntStream.rangeClosed(2, plan.members()).boxed().toList());
        steps.add(Step.waiting(15_000));
        if (random.nextBoolean()) {
            add(Action.WRITE_GROUPS, 1);
            steps.add(Step.waiting(10_000));
        }
        int silence = random.nextInt(2);
        for (int left = random.nextInt(3); left >= 0; left--) {
            steps.add(new Step(
                    Action.CUT_PAIR, left == 0 ? 2 : oneOf(running), random.nextInt(3, plan.members() + 1), silence));
        }
        steps.add(Step.waiting(oneOf(List.of(0, 1_000, 40_000, 100_000))));
        for (int left = Math.min(3, running.size() - 1); left > 0; left--) {
            if (random.nextInt(3) > 0) {
                add(Action.WRITE_GROUPS, 1);
            }
            steps.add(Step.waiting(oneOf(List.of(0, 100, 30_000))));
            int node = running.remove(/* index */ running.getFirst() == 2 ? 0 : random.nextInt(running.size()));
            steps.add(new Step(Action.LEAVE, node, 0, 0));
            steps.add(Step.waiting(20_000));
        }
    }

    private void countDuringRestarts() {
        for (int addition = 0; addition < 20; addition++) {
            int node = 1 + addition / 3 % plan.members();
            steps.add(new Step(Action.COUNT, node, 0, 0));
            steps.add(Step.waiting(random.nextInt(2_000, 6_000)));
            if (addition % 3 == 2 && random.nextBoolean()) {
                steps.add(new Step(Action.LEAVE, node, 0, 1));
                steps.add(Step.waiting(2_000));
                steps.add(new Step(Action.START, node, 0, 0));
            }
        }
    }

    private void muteEachMember() {
        IntStream.range(0, 4).forEach(row -> steps.add(new Step(Action.WRITE_ROW, member(), row, 18)));
        for (int mute = 1; mute <= Math.min(3, plan.members()); mute++) {
            steps.add(Step.waiting(20_000));
            for (int to = 1; to <= plan.members(); to++) {
                steps.add(new Step(Action.CUT_ONE_WAY, mute, to, 0));
            }
            steps.add(Step.waiting(random.nextInt(25_000, 45_000)));
            add(Action.HEAL, 1);
        }
    }

    private void isolate(int node) {
        steps.add(new Step(Action.PARTITION, 1, 1 << node, random.nextInt(2)));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void outlastRetention() {
        steps.add(Step.waiting(2 * Math.min(plan.retention(), 40_000) + random.nextInt(120_000)));
    }

    private void write(int count) {
        for (int left = count; left > 0 && !writes.isEmpty(); left--) {
            add(writes.get(random.nextInt(writes.size())), member());
        }
    }

    private void waitUpTo(int millis) {
        steps.add(Step.waiting(1 + random.nextInt(millis)));
    }

    private int member() {
        return random.nextInt(1, plan.members() + 1);
    }
}
