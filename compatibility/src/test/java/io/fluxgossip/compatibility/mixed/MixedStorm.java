package io.fluxgossip.compatibility.mixed;

import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A random run of a cluster in which about half of the nodes have the library of the release. */
final class MixedStorm {

    /**
     * Start time of seed 0; each further seed starts an hour later. Generations of nodes increase within a process, so
     * this makes a seed give the same run alone and after lower seeds.
     */
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final int STEPS = 150;
    private static final int KEYS = 5;
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration LONGEST_CALM = Duration.ofMinutes(5);
    private static final Duration EVENTS = Duration.ofSeconds(10);

    /** The checks of this storm, each of which has to run. */
    enum Check {
        VALUE_OF_THE_RELEASE_ON_THIS_BUILD,
        VALUE_OF_THIS_BUILD_ON_THE_RELEASE,
        COUNTER
    }

    private final long seed;
    private final SplittableRandom random;
    private final VersionLoader release;
    private final VersionLoader today;
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final VirtualWire wire;
    private final boolean isSync;

    /** The nodes that run, by name. */
    private final Map<String, NodeRun> runs = new TreeMap<>();

    /** The last value and all values written to each key. Each key is written by one node. */
    private final Map<String, Written> written = new HashMap<>();

    private final Map<String, Long> counted = new HashMap<>();
    private int nextRunNumber;
    private int values;

    private record NodeRun(Member member, boolean isReleased, int number) {}

    private record Written(NodeRun writer, String last, Set<String> all) {}

    MixedStorm(long seed, VersionLoader release, VersionLoader today) {
        this.seed = seed;
        this.release = release;
        this.today = today;
        random = new SplittableRandom(seed);
        time.advanceTimeTo(START.plus(Duration.ofHours(Math.floorMod(seed, 1_000_000))));
        wire = new VirtualWire(time, random.split());
        isSync = random.nextBoolean();
    }

    /** Runs the storm, and returns the violations. */
    List<String> run() {
        int nodes = 3 + random.nextInt(4);
        for (int i = 0; i < nodes; i++) {
            start("n" + i, i % 2 == 0);
        }
        for (int i = 0; i < STEPS; i++) {
            time.advanceTimeBy(Duration.ofMillis(random.nextInt(300)));
            act();
        }
        wire.lose(0);
        wire.cutOff(Set.of());
        List<String> violations = new ArrayList<>();
        for (Duration calm = Duration.ZERO; !isOneCluster(); calm = calm.plus(STEP)) {
            if (calm.compareTo(LONGEST_CALM) > 0) {
                violations.add("not equal after " + LONGEST_CALM + ": " + state());
                break;
            }
            time.advanceTimeBy(STEP);
        }
        runs.values().forEach(nodeRun -> check(nodeRun, violations));
        checkEvents(violations);
        wire.failures().forEach(failure -> violations.add("a frame was not taken: " + failure));
        runs.values().forEach(nodeRun -> nodeRun.member().stop());
        time.dispose();
        return violations;
    }

    /** Checks that an event of each node reaches all nodes. */
    private void checkEvents(List<String> violations) {
        Set<String> last = new HashSet<>();
        Map<String, CompletableFuture<Void>> ready = new HashMap<>();
        runs.forEach((name, nodeRun) -> {
            nodeRun.member().publish("last of " + name);
            last.add("last of " + name);
            ready.put(name, nodeRun.member().whenReadyForEvents());
        });
        time.advanceTimeBy(EVENTS);
        runs.forEach((name, nodeRun) -> {
            if (!Objects.requireNonNull(ready.get(name)).isDone()) {
                violations.add(name + " is not ready for events after " + EVENTS);
            }
            if (!nodeRun.member().hasReceived(last)) {
                violations.add(name + " has not received all of " + last);
            }
        });
    }

    private void start(String name, boolean isReleased) {
        List<String> seeds =
                runs.keySet().stream().filter(other -> !other.equals(name)).toList();
        VersionLoader version = isReleased ? release : today;
        Member member = version.start(name, seeds, wire, time, random.nextLong(), isSync, seed % 3 == 0);
        runs.put(name, new NodeRun(member, isReleased, nextRunNumber++));
    }

    private NodeRun runOf(String name) {
        return Objects.requireNonNull(runs.get(name), name);
    }

    private void act() {
        String name = List.copyOf(runs.keySet()).get(random.nextInt(runs.size()));
        switch (random.nextInt(24)) {
            case 0 -> wire.lose(random.nextBoolean() ? 0 : random.nextDouble() * 0.3);
            case 1 ->
                wire.cutOff(runs.keySet().stream()
                        .filter(some -> random.nextBoolean())
                        .collect(Collectors.toSet()));
            case 2 -> wire.cutOff(Set.of());
            case 3 -> replace(name);
            default -> write(name, runOf(name));
        }
    }

    /** Stops a node and starts it with the other version: an upgrade or a downgrade. */
    private void replace(String name) {
        NodeRun nodeRun = runOf(name);
        if (random.nextBoolean()) {
            wire.kill(name);
        } else {
            nodeRun.member().leave();
            time.advanceTimeBy(Duration.ofSeconds(random.nextInt(20)));
        }
        nodeRun.member().stop();
        time.advanceTimeBy(STEP);
        start(name, !nodeRun.isReleased());
    }

    private void write(String name, NodeRun nodeRun) {
        String key = name + "/" + random.nextInt(KEYS);
        String value = "v" + values++;
        switch (random.nextInt(8)) {
            case 0 -> {
                int amount = 1 + random.nextInt(9);
                nodeRun.member().add("hits", amount);
                counted.merge(name + "#" + nodeRun.number(), (long) amount, Long::sum);
            }
            case 1 -> nodeRun.member().tag("all", value);
            case 2 -> nodeRun.member().append("all", value);
            case 3 -> {
                nodeRun.member().remove(key);
                recordWrite(key, nodeRun, "");
            }
            default -> {
                nodeRun.member().put(key, value);
                nodeRun.member().publish(value);
                recordWrite(key, nodeRun, value);
            }
        }
    }

    /** Records a write. An empty value is a delete. */
    private void recordWrite(String key, NodeRun nodeRun, String value) {
        Set<String> all = written.containsKey(key) ? written.get(key).all() : new HashSet<>();
        all.add(value);
        written.put(key, new Written(nodeRun, value, all));
    }

    private boolean isOneCluster() {
        return runs.values().stream().allMatch(nodeRun -> nodeRun.member().othersAlive() == runs.size() - 1)
                && runs.values().stream()
                                .map(nodeRun -> nodeRun.member().fingerprints())
                                .distinct()
                                .count()
                        == 1;
    }

    private String state() {
        return runs.entrySet().stream()
                .map(entry -> entry.getKey() + (entry.getValue().isReleased() ? " (released)" : "") + " sees "
                        + entry.getValue().member().othersAlive() + " others and holds "
                        + entry.getValue().member().fingerprints())
                .collect(Collectors.joining("; "));
    }

    private void check(NodeRun nodeRun, List<String> violations) {
        Map<String, String> held = nodeRun.member().values();
        written.forEach((key, what) -> {
            String value = held.getOrDefault(key, "");
            Coverage.countIf(
                    !value.isEmpty() && what.writer.isReleased() != nodeRun.isReleased(),
                    nodeRun.isReleased()
                            ? Check.VALUE_OF_THIS_BUILD_ON_THE_RELEASE
                            : Check.VALUE_OF_THE_RELEASE_ON_THIS_BUILD);
            if (!value.equals(what.last)
                    && !Exemption.WRITE_ENDED_WITH_ITS_HOLDERS.appliesIf(
                            !runs.containsValue(what.writer) && (value.isEmpty() || what.all.contains(value)))) {
                violations.add(key + " is '" + value + "', and '" + what.last + "' was written last");
            }
        });
        long count = nodeRun.member().count("hits");
        long certain = runs.entrySet().stream()
                .mapToLong(entry -> counted.getOrDefault(
                        entry.getKey() + "#" + entry.getValue().number(), 0L))
                .sum();
        long max = counted.values().stream().mapToLong(Long::longValue).sum();
        Coverage.countIf(certain > 0, Check.COUNTER);
        if (count != max && !Exemption.WRITE_ENDED_WITH_ITS_HOLDERS.appliesIf(certain <= count && count < max)) {
            violations.add("the counter is " + count + ", and must be " + certain + " to " + max);
        }
    }
}
