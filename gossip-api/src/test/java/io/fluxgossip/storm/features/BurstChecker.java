package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.BURST_WAS_RESTAMPED;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Version;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import reactor.core.publisher.Flux;

/** Fills thin lines with bursts of values of 4 kB, and checks that no transfer stands still or goes back. */
final class BurstChecker implements Checker {

    private static final String NAME = "bursts";
    private static final int KEYS = 80;

    private final World world;
    private final Map<Instance, Reader> readers = new LinkedHashMap<>();

    /** What the subscriber on one member has received. */
    private static final class Reader {
        final Topic<String, byte[]> topic;
        final Map<String, Version> versions = new HashMap<>();

        /** When it has last received a value, or lacked none. */
        long progressAt;

        Reader(Topic<String, byte[]> topic, long now) {
            this.topic = topic;
            progressAt = now;
        }
    }

    BurstChecker(World world) {
        this.world = world;
    }

    @Override
    public void open(Instance instance) {
        if (instance.isObserver() || !world.shouldOpen(instance, NAME)) {
            return;
        }
        Reader reader = new Reader(
                instance.node.topic(world.configure(TopicSpec.of(NAME, Codec.utf8(), Codec.bytes()), instance)),
                world.now());
        readers.put(instance, reader);
        instance.topics.put(NAME, reader.topic);
        reader.topic.changes().subscribe(change -> {
            if (change instanceof Change.Put<String, byte[]> put) {
                Version before = reader.versions.put(put.key(), put.version());
                reader.progressAt = world.now();
                if (before != null) {
                    world.check(
                            before.compareTo(put.version()) < 0 || BURST_WAS_RESTAMPED.appliesIf(world.clockJumps > 0),
                            Check.BURSTS_VALUE_GOES_BACK,
                            () -> instance + " has " + put.version() + " after " + before);
                }
            }
        });
    }

    @Override
    public void perform(Step step, Instance instance) {
        Reader writer = readers.get(instance);
        if (step.action() == Step.Action.BURST && writer != null) {
            Flux<String> keys =
                    Flux.range(10 * step.target(), 20 + step.amount()).map(number -> "k" + number % KEYS);
            writer.topic
                    .putAll(keys.map(key -> Map.entry(key, new byte[4_000])))
                    .subscribe(null, closed -> {});
        }
    }

    @Override
    public void observe() {
        readers.keySet().removeIf(instance -> !instance.isUp() || instance.isLeaving);
        Map<String, Version> newest = newest();
        readers.forEach((instance, reader) -> {
            if (reader.versions.equals(newest)) {
                reader.progressAt = world.now();
                return;
            }
            // A writer behind a thin line shares it among all its receivers.
            long limit = World.SPREAD + 2_000L * readers.size();
            world.check(
                    world.now() - Math.max(reader.progressAt, world.brokenAt) < limit
                            || BURST_WAS_RESTAMPED.appliesIf(world.clockJumps > 0),
                    Check.BURSTS_TRANSFER_STANDS_STILL,
                    () -> instance + " has received nothing since " + reader.progressAt);
        });
    }

    private Map<String, Version> newest() {
        Map<String, Version> newest = new HashMap<>();
        readers.values()
                .forEach(reader -> reader.versions.forEach(
                        (key, version) -> newest.merge(key, version, BinaryOperator.maxBy(Version::compareTo))));
        return newest;
    }

    @Override
    public void settled() {
        Map<String, Version> newest = newest();
        readers.forEach((instance, reader) ->
                world.check(reader.versions.equals(newest), Check.BURSTS_MEMBERS_DIFFER, instance::toString));
    }
}
