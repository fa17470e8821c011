package io.fluxgossip.storm.features;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.storm.Regions;
import io.fluxgossip.storm.SlowModes;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Everything that decides a run: the same plan gives the same run. */
record Plan(long seed, int members, Set<Feature> features, List<Step> steps) {

    /** If set, a large cluster has between this many members and twice as many, and the default {@code maxLinks}. */
    static final int LARGE_MEMBERS = Integer.getInteger("storm.members", 0);

    Plan {
        features = Collections.unmodifiableSet(new TreeSet<>(features));
        steps = List.copyOf(steps);
    }

    /** Draws the plan of a seed, with some features forced on or off. Half of the plans have at most 3 members. */
    static Plan of(long seed, Set<Feature> on, Set<Feature> off) {
        SplittableRandom random = new SplittableRandom(seed);
        int members =
                random.nextBoolean() ? random.nextInt(1, 4) : Math.min(random.nextInt(4, 10), random.nextInt(4, 12));
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            int drawn = feature.isDrawnApart() ? choose(seed, feature.name(), 100) : random.nextInt(100);
            if ((drawn < feature.percent || on.contains(feature)) && !off.contains(feature)) {
                features.add(feature);
            }
        }
        if (features.contains(Feature.LONG_WINDOWS)) {
            features.addAll(List.of(Feature.SLOW_MODES, Feature.SHORT_RETENTION));
        }
        if (features.contains(Feature.LARGE_CLUSTER)) {
            features.removeAll(List.of(Feature.FEW_LINKS, Feature.TWO_INTERVALS, Feature.LARGE_TOPIC));
            members = LARGE_MEMBERS > 0
                    ? LARGE_MEMBERS + choose(seed, "members", LARGE_MEMBERS + 1)
                    : 18 + choose(seed, "members", 5);
        }
        // Their backlogs are sized for ordinary messages, and their limits on time count the round trips of those.
        if (Stream.of(Feature.THIN_LINES, Feature.SLOW_MODES, Feature.LARGE_TOPIC)
                .anyMatch(features::contains)) {
            features.remove(Feature.TINY_MESSAGES);
        }
        Plan settings = new Plan(seed, members, features, List.of());
        return settings.withSteps(new Script(settings, random).draw());
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Chooses a setting. The choice depends on the seed and the label only, so it stays when the plan is reduced. */
    int choose(String label, int bound) {
        return choose(seed, label, bound);
    }

    private static int choose(long seed, String label, int bound) {
        return new SplittableRandom(seed * 1_000_003 + label.hashCode()).nextInt(bound);
    }

    /** Returns the mode in which the topics with keys start, if that is a slow one. */
    Optional<Mode> slowMode() {
        List<Mode> modes = has(Feature.LONG_WINDOWS) ? SlowModes.LONG_WINDOWS : SlowModes.ALL;
        return has(Feature.SLOW_MODES) ? Optional.of(modes.get(choose("slow mode", modes.size()))) : Optional.empty();
    }

    /** Returns the largest latency of a message within a region, in milliseconds. */
    int localLatency() {
        return 1 + choose("latency", 50);
    }

    int maxLinks() {
        if (has(Feature.LARGE_CLUSTER) && LARGE_MEMBERS == 0) {
            return 8;
        }
        return has(Feature.FEW_LINKS) ? 1 + choose("links", 3) : NodeConfig.MAX_LINKS;
    }

    Regions regions() {
        return has(Feature.REGIONS)
                ? Regions.draw(new SplittableRandom(choose("regions", Integer.MAX_VALUE)), localLatency())
                : Regions.none();
    }

    /** Stretches a time that suffices for the default detection of failures to that of this plan. */
    long ofDetection(long millis) {
        return has(Feature.PATIENT_DETECTION) ? 6 * millis : millis;
    }

    /** Stretches a time that suffices for intervals of 2 s to the interval of the slow mode. */
    long stretched(long millis) {
        return slowMode().map(mode -> millis * mode.interval().toSeconds() / 2).orElse(millis);
    }

    /** Returns the {@code forgetAfter} of a plan with short retention, in milliseconds. */
    long forgetAfter() {
        return 120_000 + 60_000L * choose("forget", 4);
    }

    /** Returns the {@code tombstoneTtl} of the members, in milliseconds. */
    int retention() {
        return has(Feature.SHORT_RETENTION) ? 15_000 + 5_000 * choose("retention", 6) : 86_400_000;
    }

    Plan withSteps(List<Step> other) {
        return new Plan(seed, members, features, other);
    }

    @Override
    public String toString() {
        return "seed " + seed + ", " + members + " members, " + features + "\n  " + steps;
    }

    /** Draws single steps, and episodes that single steps would rarely form. */
    private static final class Script {
        private final Plan plan;
        private final SplittableRandom random;
        private final List<Action> actions = new ArrayList<>();
        private final List<Action> writes = new ArrayList<>();
        private final List<Step> steps = new ArrayList<>();

        Script(Plan plan, SplittableRandom random) {
            this.plan = plan;
            this.random = random;
            for (Action action : Action.values()) {
                if (plan.features.containsAll(action.needs)) {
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

        List<Step> draw() {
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
            return steps;
        }

        private int lowerOfTwoDraws(int bound) {
            int first = random.nextInt(bound);
            return Math.min(first, random.nextInt(bound));
        }

        private void add(Action action, int member) {
            boolean hitsObserver = plan.has(Feature.OBSERVERS) && random.nextInt(4) == 0;
            int node = hitsObserver && (action == Action.PAUSE || action == Action.SET_CLOCK) ? 0 : member;
            int target = switch (action) {
                case PARTITION -> random.nextInt(2 << Math.min(plan.members, Step.SIDE_BITS - 1));
                case CUT_PAIR, CUT_ONE_WAY -> member();
                default -> lowerOfTwoDraws(8);
            };
            int amount = switch (action) {
                case PAUSE -> random.nextInt(random.nextBoolean() ? 5_000 : 60_000);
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
            for (int node = 1; plan.has(Feature.ROLLING_UPDATES) && node <= Math.min(plan.members, 12); node++) {
                add(Action.LEAVE, node);
                waitUpTo(4_000);
                add(Action.START, node);
                write(2);
                waitUpTo(4_000);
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
                List<Integer> region = IntStream.rangeClosed(1, plan.members)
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
            if (drawn < faults.size() && plan.features.containsAll(faults.get(drawn).needs)) {
                add(faults.get(drawn), source);
            }
        }

        private void fullRestart() {
            if (plan.has(Feature.FULL_RESTARTS)) {
                IntStream.rangeClosed(1, plan.members).forEach(node -> add(Action.CRASH, node));
                waitUpTo(30_000);
                int first = member();
                for (int i = 0; i < plan.members; i++) {
                    add(Action.START, 1 + (first + i) % plan.members);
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
            return random.nextInt(1, plan.members + 1);
        }
    }
}
