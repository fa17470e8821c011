package io.fluxgossip.examples.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An event in a cluster. Each is one JSON line of a recording. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "what")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Event.Begun.class, name = "begun"),
    @JsonSubTypes.Type(value = Event.Member.class, name = "member"),
    @JsonSubTypes.Type(value = Event.Link.class, name = "link"),
    @JsonSubTypes.Type(value = Event.Mode.class, name = "mode"),
    @JsonSubTypes.Type(value = Event.State.class, name = "state"),
    @JsonSubTypes.Type(value = Event.Write.class, name = "write"),
    @JsonSubTypes.Type(value = Event.Full.class, name = "full")
})
@JsonInclude(JsonInclude.Include.NON_NULL)
public sealed interface Event {

    /** Milliseconds since the recording began. */
    double at();

    /** Describes the event in a sentence. */
    String text();

    /** The first event of a recording. */
    record Begun(double at, int format, Instant when) implements Event {
        @Override
        public String text() {
            return "the recording begins, at " + when;
        }
    }

    /** The state of a node has changed, for example to up, joining or gone. */
    record Member(double at, String node, String address, String state) implements Event {
        @Override
        public String text() {
            return node + " is " + state;
        }
    }

    /** A connection between two nodes was opened or closed. */
    record Link(double at, String node, String peer, boolean up) implements Event {
        @Override
        public String text() {
            return node + " and " + peer + (up ? " are connected" : " are not connected any more");
        }
    }

    /** The mode of a topic has changed. */
    record Mode(double at, String topic, String mode) implements Event {
        @Override
        public String text() {
            return topic + " is " + mode;
        }
    }

    /**
     * The content of a topic has changed on some nodes.
     *
     * @param prints the new fingerprint of each of these nodes; equal fingerprints mean equal content
     * @param keys the number of keys on each of these nodes
     */
    record State(double at, String topic, Map<String, String> prints, Map<String, Integer> keys) implements Event {
        @Override
        public String text() {
            Map<String, TreeSet<String>> groups = new TreeMap<>();
            prints.forEach((node, print) ->
                    groups.computeIfAbsent(print, first -> new TreeSet<>()).add(node));
            StringBuilder text = new StringBuilder(topic);
            groups.forEach((print, nodes) ->
                    text.append("  ").append(print).append(" at ").append(String.join(", ", nodes)));
            return text.toString();
        }
    }

    /**
     * A write, and when it reached each node. Under load, only a sample of the writes is recorded.
     *
     * @param node the writer
     * @param key null if the recording has no keys
     * @param arrivals in milliseconds since it was written, by node
     */
    record Write(
            double at, String topic, String node, @Nullable String key, Map<String, Double> arrivals) implements Event {
        @Override
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "%s%s, written by %s, was on %d nodes after %.1f ms",
                    topic,
                    key == null ? "" : "/" + key,
                    node,
                    arrivals.size(),
                    Collections.max(arrivals.values()));
        }
    }

    /** The recording has reached its size limit. Later events are not recorded. */
    record Full(double at) implements Event {
        @Override
        public String text() {
            return "the recording is full";
        }
    }
}
