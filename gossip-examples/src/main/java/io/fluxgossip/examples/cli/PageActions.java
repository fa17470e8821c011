package io.fluxgossip.examples.cli;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.examples.page.Actor;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The actions that the page offers for the nodes of the demo. */
final class PageActions implements Actor {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int BURST = 1_000;
    private static final String RACE = "race";

    private final Fleet fleet;
    private final Watch watch;
    private final List<TextSpec> specs;
    private final int maxNodes;
    private final ThreeUses uses;
    private final AtomicLong races = new AtomicLong();

    PageActions(Fleet fleet, Watch watch, List<TextSpec> specs, int maxNodes) {
        this.fleet = fleet;
        this.watch = watch;
        this.specs = specs;
        this.maxNodes = maxNodes;
        this.uses = new ThreeUses(fleet);
    }

    @Override
    public Object results() {
        return uses.results();
    }

    @Override
    public void close() {
        uses.close();
    }

    @Override
    public String act(Map<String, String> action) {
        String what = text(action, "do");
        return switch (what) {
            case "put" -> put(action);
            case "remove" -> remove(action);
            case "burst" -> burst(action);
            case "race" -> race(node(action));
            case "sync" -> switchTo(action, Mode.sync(), "is in sync mode");
            case "async" -> switchTo(action, Mode.async(Demo.INTERVAL), "is in async mode");
            case "compose" -> uses.compose();
            case "prices" -> uses.writePrices();
            case "stop-writes" -> uses.stop();
            case "cut" -> cut(true);
            case "cut-one-way" -> cut(false);
            case "isolate" -> isolate(node(action).id().name());
            case "heal" -> heal();
            case "network" -> setLatencyAndLoss(action);
            case "pause" -> pause(node(action).id().name());
            case "resume" -> resume(text(action, "node"));
            case "kill" -> kill(node(action));
            case "start" -> start(text(action, "node"));
            case "add" -> add();
            default -> throw new IllegalArgumentException("unknown action '" + what + "'");
        };
    }

    private String put(Map<String, String> action) {
        TextTopic topic = tracedTopic(action);
        String key = text(action, "key");
        String value = text(action, "value");
        written(topic, key, value).block(LIMIT);
        return text(action, "node") + " wrote " + key + " = " + value;
    }

    private String remove(Map<String, String> action) {
        tracedTopic(action).remove(text(action, "key"), Optional.empty()).block(LIMIT);
        return text(action, "node") + " removed " + text(action, "key");
    }

    private String burst(Map<String, String> action) {
        TextTopic topic = topic(action);
        String value = text(action, "value");
        Flux.range(1, BURST)
                .flatMap(number -> written(topic, "key-" + number, value))
                .blockLast(LIMIT);
        return text(action, "node") + " wrote " + BURST + " keys";
    }

    /** Writes the same to a topic in sync mode and to one in async mode. */
    private String race(GossipNode node) {
        List<Topic<String, String>> topics = List.of(node.topic(Demo.FLAGS), node.topic(Demo.TELEMETRY));
        String value = Long.toString(races.incrementAndGet());
        topics.forEach(topic -> watch.follow(topic.name(), RACE));
        Flux.fromIterable(topics).flatMap(topic -> topic.put(RACE, value)).blockLast(LIMIT);
        return node.id().name() + " wrote to "
                + topics.stream().map(Topic::name).collect(Collectors.joining(" and "));
    }

    private static String text(Map<String, String> action, String name) {
        String text = action.get(name);
        if (text == null) {
            throw new IllegalArgumentException("the action has no field " + name);
        }
        return text;
    }

    private GossipNode node(Map<String, String> action) {
        String name = text(action, "node");
        return fleet.up().stream()
                .filter(node -> node.id().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name + " is not up"));
    }

    private TextTopic topic(Map<String, String> action) {
        GossipNode node = node(action);
        return spec(action).on().apply(node);
    }

    /** Returns the topic of a write, and makes the page show the key and trace the write. */
    private TextTopic tracedTopic(Map<String, String> action) {
        TextTopic topic = topic(action);
        watch.await(topic.topic().name(), text(action, "key"));
        return topic;
    }

    private TextSpec spec(Map<String, String> action) {
        String name = text(action, "topic");
        return specs.stream()
                .filter(spec -> spec.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no topic '" + name + "'"));
    }

    private static Mono<Version> written(TextTopic topic, String key, String value) {
        return topic instanceof TextTopic.Plain ? topic.put(key, value, Put.plain()) : topic.add(key, value);
    }

    private String switchTo(Map<String, String> action, Mode mode, String effect) {
        TextTopic topic = spec(action).on().apply(fleet.up().get(0));
        topic.topic().switchTo(mode, Scope.CLUSTER).block(LIMIT);
        return topic.topic().name() + " " + effect;
    }

    /** Changes the settings that the action names, and keeps the others. */
    private String setLatencyAndLoss(Map<String, String> action) {
        if (action.containsKey("latency") || !action.containsKey("loss")) {
            fleet.network().latency(Duration.ofMillis((long) number(action, "latency")));
        }
        if (action.containsKey("loss")) {
            fleet.network().loss(number(action, "loss"));
        }
        return "messages take " + fleet.network().latency().toMillis() + " ms longer, and "
                + Math.round(100 * fleet.network().loss()) + " % of them are lost";
    }

    private String heal() {
        fleet.network().heal();
        return "the network is whole again";
    }

    /** Cuts the first half of the nodes off from the others. A one-way cut drops only what the first half sends. */
    private String cut(boolean bothWays) {
        List<String> names = fleet.namesUp();
        List<String> first = names.subList(0, names.size() / 2);
        List<String> others = names.subList(names.size() / 2, names.size());
        if (bothWays) {
            fleet.network().cut(first, others);
        } else {
            first.forEach(from -> others.forEach(to -> fleet.network().cut(from, to)));
        }
        return sides();
    }

    private String isolate(String name) {
        List<String> others = new ArrayList<>(fleet.namesUp());
        others.remove(name);
        fleet.network().cut(List.of(name), others);
        return sides();
    }

    private String sides() {
        return "the network is cut: "
                + new FleetNetwork(fleet)
                        .sides().stream().map(side -> String.join(", ", side)).collect(Collectors.joining(" | "));
    }

    private static double number(Map<String, String> action, String name) {
        try {
            return Double.parseDouble(text(action, name));
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException(name + " must be a number, was '" + action.get(name) + "'", wrong);
        }
    }

    private String pause(String name) {
        fleet.network().pause(name);
        return name + " is paused: its messages are held back";
    }

    private String resume(String name) {
        fleet.network().resume(name);
        return name + " goes on";
    }

    private static String kill(GossipNode node) {
        node.dispose();
        return node.id().name() + " is stopped";
    }

    private String start(String name) {
        if (fleet.namesUp().contains(name)) {
            throw new IllegalArgumentException(name + " is up");
        }
        watch.add(fleet.start(name, LIMIT));
        return name + " has started again";
    }

    /** During a cut the node is on the last side, since a node that reaches all others would join the sides again. */
    private String add() {
        if (fleet.size() >= maxNodes) {
            throw new IllegalArgumentException("at most " + maxNodes + " nodes are possible");
        }
        String name = fleet.nextName();
        List<List<String>> sides = new FleetNetwork(fleet).sides();
        sides.stream().limit(sides.size() - 1L).forEach(side -> fleet.network().cut(side, List.of(name)));
        watch.add(fleet.start(name, LIMIT));
        return name + " has started";
    }
}
