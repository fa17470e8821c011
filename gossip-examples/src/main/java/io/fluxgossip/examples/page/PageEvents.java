package io.fluxgossip.examples.page;

import io.fluxgossip.examples.page.Frame.LinkView;
import io.fluxgossip.examples.page.Frame.NodeView;
import io.fluxgossip.examples.page.Frame.TopicView;
import io.fluxgossip.examples.page.Frame.WriteView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Derives the events of a recording from the differences between consecutive frames. */
final class PageEvents {

    /** Time after which a write is reported although some nodes do not have it. */
    private static final double MAX_WAIT_MILLIS = 5_000;

    /** Number of hex digits of a fingerprint that are recorded: enough to distinguish states, at a small size. */
    private static final int FINGERPRINT_DIGITS = 6;

    private static final double PARTS_OF_A_MILLI = 10;

    private final boolean withKeys;
    private final Map<String, String> members = new TreeMap<>();
    private final Map<String, String> modes = new TreeMap<>();

    /** Fingerprints, by topic and node. */
    private final Map<String, Map<String, String>> prints = new TreeMap<>();

    private TreeSet<List<String>> links = new TreeSet<>(PageEvents::compare);
    private long lastWrite;
    private final TreeSet<Long> reportedOutOfOrder = new TreeSet<>();

    /** @param withKeys whether the events of writes include the key */
    PageEvents(boolean withKeys) {
        this.withKeys = withKeys;
    }

    private static int compare(List<String> one, List<String> other) {
        int first = one.get(0).compareTo(other.get(0));
        return first != 0 ? first : one.get(1).compareTo(other.get(1));
    }

    /** @param at milliseconds, by the same clock as the writes of the frame */
    List<Event> since(Frame next, double at) {
        List<Event> events = new ArrayList<>();
        next.nodes().forEach(node -> addEvents(node, at, events));
        addEvents(next.links(), at, events);
        for (TopicView topic : next.topics()) {
            String mode = topic.mode();
            if (mode != null && !mode.equals(modes.put(topic.name(), mode))) {
                events.add(new Event.Mode(at, topic.name(), mode));
            }
            addEvents(topic.name(), next.nodes(), at, events);
        }
        long up = next.nodes().stream().filter(node -> !node.prints().isEmpty()).count();
        next.writes().forEach(write -> addEvents(write, up, at, events));
        return events;
    }

    private void addEvents(NodeView node, double at, List<Event> events) {
        if (!node.state().equals(members.put(node.name(), node.state()))) {
            events.add(new Event.Member(at, node.name(), node.address(), node.state()));
        }
    }

    private void addEvents(List<LinkView> now, double at, List<Event> events) {
        TreeSet<List<String>> pairs = new TreeSet<>(PageEvents::compare);
        for (LinkView link : now) {
            boolean inOrder = link.from().compareTo(link.to()) < 0;
            pairs.add(inOrder ? List.of(link.from(), link.to()) : List.of(link.to(), link.from()));
        }
        for (List<String> pair : pairs) {
            if (!links.remove(pair)) {
                events.add(new Event.Link(at, pair.get(0), pair.get(1), true));
            }
        }
        links.forEach(gone -> events.add(new Event.Link(at, gone.get(0), gone.get(1), false)));
        links = pairs;
    }

    private void addEvents(String topic, List<NodeView> nodes, double at, List<Event> events) {
        Map<String, String> before = prints.computeIfAbsent(topic, first -> new HashMap<>());
        Map<String, String> changed = new TreeMap<>();
        Map<String, Integer> keys = new TreeMap<>();
        for (NodeView node : nodes) {
            String full = node.prints().getOrDefault(topic, "");
            String print = full.substring(Math.max(0, full.length() - FINGERPRINT_DIGITS));
            if (!print.equals(before.put(node.name(), print))) {
                changed.put(node.name(), print);
                keys.put(node.name(), node.keys().getOrDefault(topic, 0));
            }
        }
        if (!changed.isEmpty()) {
            events.add(new Event.State(at, topic, changed, keys));
        }
    }

    /** Reports each write once, when it has reached all nodes or after {@link #MAX_WAIT_MILLIS}. */
    private void addEvents(WriteView write, long nodes, double at, List<Event> events) {
        boolean isDone = write.arrivals().size() >= nodes || at - write.at() > MAX_WAIT_MILLIS;
        if (isDone && write.number() > lastWrite && reportedOutOfOrder.add(write.number())) {
            Map<String, Double> arrivals = new TreeMap<>();
            write.arrivals().forEach((node, millis) -> arrivals.put(node, rounded(millis)));
            events.add(new Event.Write(
                    rounded(write.at()), write.topic(), write.writer(), withKeys ? write.key() : null, arrivals));
        }
        while (reportedOutOfOrder.remove(lastWrite + 1)) {
            lastWrite++;
        }
    }

    static double rounded(double millis) {
        return Math.round(millis * PARTS_OF_A_MILLI) / PARTS_OF_A_MILLI;
    }
}
