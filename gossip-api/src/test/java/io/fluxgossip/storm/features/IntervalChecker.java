package io.fluxgossip.storm.features;

import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.TwoIntervals;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes to {@link TwoIntervals} on all members. While the cluster is calm, each topic has to keep its own bound. */
final class IntervalChecker implements Checker {

    private final World world;
    private final List<Instance> holders = new ArrayList<>();

    /** The writes that have not been checked, each with the time by which all holders must have it. */
    private final Map<Sent, Long> due = new LinkedHashMap<>();

    private boolean isOver;

    /** Each writer has one key, whose value is the time of the write. */
    private record Sent(TopicSpec<String, Long> spec, Instance writer, long at) {
        String key() {
            return writer.name + "@" + writer.startedAt;
        }
    }

    IntervalChecker(World world) {
        this.world = world;
    }

    @Override
    public void open(Instance instance) {
        if (!instance.isObserver() && !holders.contains(instance)) {
            holders.add(instance);
            TwoIntervals.BOTH.forEach(instance.node::topic);
        }
    }

    @Override
    public void observe() {
        holders.removeIf(holder -> isOver || !holder.isUp() || holder.isLeaving);
        // With few connections, a round may wait for one.
        if (world.calmFor() < World.CATCH_UP || world.plan.has(Feature.FEW_LINKS)) {
            due.clear();
        }
        due.forEach((sent, time) -> {
            if (time < world.now()) {
                holders.forEach(holder -> expect(holder, sent));
            }
        });
        due.values().removeIf(time -> time < world.now());
        holders.stream().filter(holder -> !world.isPaused(holder)).forEach(this::write);
    }

    private void write(Instance writer) {
        for (TopicSpec<String, Long> spec : TwoIntervals.BOTH) {
            Topic<String, Long> topic = writer.node.topic(spec);
            Sent sent = new Sent(spec, writer, world.now());
            long bound = TwoIntervals.bound(topic.mode(), holders.size(), world.regions)
                    .toMillis();
            topic.put(sent.key(), sent.at).subscribe(version -> due.put(sent, world.now() + bound), closed -> {});
        }
    }

    private void expect(Instance holder, Sent sent) {
        world.check(
                Objects.requireNonNullElse(holder.node.topic(sent.spec).get(sent.key()), 0L) >= sent.at,
                sent.spec.name(),
                Check.WRITE_EXCEEDS_THE_BOUND_OF_ITS_INTERVAL,
                () -> holder + " lacks that of " + sent.writer + " at " + sent.at);
    }

    /** Closes the topics, so that the cluster becomes idle. */
    @Override
    public void settled() {
        if (!isOver) {
            isOver = true;
            holders.forEach(holder -> TwoIntervals.BOTH.forEach(
                    spec -> holder.node.topic(spec).leave().subscribe()));
            world.advance(World.SPREAD);
        }
    }
}
