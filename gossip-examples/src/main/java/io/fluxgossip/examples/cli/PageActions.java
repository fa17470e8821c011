package io.fluxgossip.examples.cli;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.examples.page.Actor;
import io.fluxgossip.examples.page.Frame;
import io.fluxgossip.examples.page.ShortText;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The actions that the page offers for the nodes of the demo. */
final class PageActions implements Actor {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int BURST = 1_000;

    private final Fleet fleet;
    private final Watch watch;
    private final List<TextSpec> specs;
    private final int maxNodes;
    private final ThreeUses uses;

    PageActions(Fleet fleet, Watch watch, List<TextSpec> specs, int maxNodes, Scheduler timer) {
        this.fleet = fleet;
        this.watch = watch;
        this.specs = specs;
        this.maxNodes = maxNodes;
        this.uses = new ThreeUses(fleet, watch, timer);
    }

    @Override
    public Object results(Frame frame) {
        return uses.results(frame);
    }

    @Override
    public void close() {
        uses.close();
    }

    @Override
    public String act(Map<String, String> action) {
        try {
            return perform(action);
        } catch (GossipException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    private String perform(Map<String, String> action) {
        String what = text(action, "do");
        return switch (what) {
            case "put" -> put(action);
            case "remove" -> remove(action);
            case "burst" -> burst(action);
            case "race" -> uses.race(node(action)).blockOptional(LIMIT).orElseThrow();
            case "sync" -> switchTo(action, Mode.sync());
            case "async" -> switchTo(action, Mode.async(Demo.INTERVAL));
            case "compose" -> uses.compose();
            case "prices" -> uses.writePrices();
            case "stop-writes" -> uses.stop();
            case "cut" -> cut(true);
            case "cut-one-way" -> cut(false);
            case "isolate" -> isolate(node(action).id().name());
            case "heal" -> heal();
            case "network" -> setLatencyAndLoss(action);
            case "pause" -> pause(node(action).id().name());
            case "resume" -> resume(node(action).id().name());
            case "restore" -> restore();
            case "kill" -> kill(node(action));
            case "start" -> start(text(action, "node"));
            case "add" -> add();
            default -> throw new IllegalArgumentException("unknown action '" + what + "'");
        };
    }

    private String put(Map<String, String> action) {
        TextTopic topic = topic(action);
        String key = text(action, "key");
        String value = text(action, "value");
        traced(action, key, added(topic, value), written(topic, key, value)).block(LIMIT);
        return topic instanceof TextTopic.Plain
                ? text(action, "node") + " wrote " + ShortText.of(key) + " = " + ShortText.of(value)
                : text(action, "node") + " added " + ShortText.of(value) + " to " + ShortText.of(key);
    }

    private String remove(Map<String, String> action) {
        String key = text(action, "key");
        if (!(topic(action) instanceof TextTopic.Plain plain)) {
            throw new IllegalArgumentException("a counter cannot be removed; write a negative number to count down");
        }
        if (!plain.topic().containsKey(key)) {
            throw new IllegalArgumentException(
                    text(action, "node") + " has no key '" + ShortText.of(key) + "' in " + text(action, "topic"));
        }
        traced(action, key, null, plain.topic().remove(key)).block(LIMIT);
        return text(action, "node") + " removed " + ShortText.of(key);
    }

    private String burst(Map<String, String> action) {
        TextTopic topic = topic(action);
        String value = text(action, "value");
        String last = "key-" + BURST;
        Flux.range(1, BURST - 1)
                .flatMap(number -> written(topic, "key-" + number, value))
                .then(traced(action, last, added(topic, value), written(topic, last, value)))
                .block(LIMIT);
        return text(action, "node") + " wrote " + BURST + " keys";
    }

    /** Returns what a write of this value adds to a counter, or null if it replaces the value. */
    private static @Nullable String added(TextTopic topic, String value) {
        return topic instanceof TextTopic.Plain ? null : ShortText.of(value.strip());
    }

    /** Makes the page follow the key of a write, and measure that write. */
    private Mono<Version> traced(Map<String, String> action, String key, @Nullable String added, Mono<Version> write) {
        TextSpec spec = spec(action);
        return write.doFirst(() -> {
            uses.followConverged(spec);
            watch.await(spec.name(), key, added);
        });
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
        return fleet.requireUp().stream()
                .filter(node -> node.id().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name + " is not up"));
    }

    private TextTopic topic(Map<String, String> action) {
        GossipNode node = node(action);
        return spec(action).on().apply(node);
    }

    private TextSpec spec(Map<String, String> action) {
        String name = text(action, "topic");
        return specs.stream()
                .filter(spec -> spec.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no topic '" + name + "'"));
    }

    private static Mono<Version> written(TextTopic topic, String key, String value) {
        if (topic instanceof TextTopic.Plain) {
            return topic.put(key, value, Put.plain());
        }
        return topic.add(key, value)
                .onErrorMap(
                        ArithmeticException.class,
                        overflow -> new IllegalArgumentException(
                                "adding " + value + " would take the counter '" + ShortText.of(key)
                                        + "' beyond the range of a 64-bit integer",
                                overflow));
    }

    private String switchTo(Map<String, String> action, Mode mode) {
        topic(action).topic().switchTo(mode, Scope.CLUSTER).block(LIMIT);
        return text(action, "node") + " switched " + text(action, "topic") + " to " + ModeName.of(mode)
                + " mode; the others follow when the switch reaches them";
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

    /** Ends all cuts and pauses. */
    private String restore() {
        fleet.namesUp().forEach(fleet.network()::resume);
        return heal();
    }

    private List<String> namesToCut() {
        if (fleet.requireUp().size() < 2) {
            throw new IllegalArgumentException("A cut needs two nodes that are up. Start another one.");
        }
        return fleet.namesUp();
    }

    /** Cuts the first half of the nodes off from the others. A one-way cut drops only what the first half sends. */
    private String cut(boolean bothWays) {
        List<String> names = namesToCut();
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
        List<String> others = new ArrayList<>(namesToCut());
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
        if (fleet.network().isPaused(name)) {
            throw new IllegalArgumentException(name + " is paused already");
        }
        fleet.network().pause(name);
        return name + " is paused: its messages are held back";
    }

    private String resume(String name) {
        if (!fleet.network().isPaused(name)) {
            throw new IllegalArgumentException(name + " is not paused");
        }
        fleet.network().resume(name);
        return name + " goes on";
    }

    private static String kill(GossipNode node) {
        node.dispose();
        return node.id().name() + " is stopped";
    }

    private synchronized String start(String name) {
        if (!fleet.hasStarted(name)) {
            throw new IllegalArgumentException(name + " is not a node of this demo");
        }
        if (fleet.namesUp().contains(name)) {
            throw new IllegalArgumentException(name + " is up");
        }
        launch(name);
        return name + " has started again";
    }

    private synchronized String add() {
        if (fleet.size() >= maxNodes) {
            throw new IllegalArgumentException("at most " + maxNodes + " nodes are possible");
        }
        String name = fleet.nextName();
        launch(name);
        return name + " has started";
    }

    private void launch(String name) {
        fleet.network().resume(name); // The network remembers the pause of an earlier run.
        new FleetNetwork(fleet).placeOnOneSide(name);
        watch.add(fleet.start(name, LIMIT));
    }
}
