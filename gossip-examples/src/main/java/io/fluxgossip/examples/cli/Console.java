package io.fluxgossip.examples.cli;

import io.fluxgossip.Agreement;
import io.fluxgossip.Explanation;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Held;
import io.fluxgossip.Member;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.examples.page.Utf8Lines;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads commands for a node, one per line, and prints one reply for each, in their order, with events in between. */
final class Console {

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);

    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(30);

    private final GossipNode node;
    private final Duration interval;
    private final NavigableMap<String, ReportedTopic> topics = new TreeMap<>();
    private final NavigableMap<String, ReportedEvents> eventTopics = new TreeMap<>();
    private final ReportedMembers members;

    private boolean hasLeft;

    /**
     * Opens the topics.
     *
     * @param interval the exchange interval of a topic after its mode is switched
     */
    Console(GossipNode node, List<TextSpec> specs, Duration interval, JsonLines events) {
        this.node = node;
        this.interval = interval;
        this.members = new ReportedMembers(node, events);
        for (TextSpec spec : specs) {
            topics.put(spec.name(), new ReportedTopic(spec.on().apply(node), spec.mode(), events));
        }
    }

    /** Adds an event topic. */
    void add(ReportedEvents topic) {
        eventTopics.put(topic.name(), topic);
    }

    /** Starts to print member events, changes and the events of event topics. */
    void follow() {
        members.follow();
        eventTopics.values().forEach(ReportedEvents::follow);
        topics.values().forEach(ReportedTopic::follow);
    }

    /** Whether the node has executed the command {@code leave}. */
    boolean hasLeft() {
        return hasLeft;
    }

    /** Replies to each line until the node has left. At the end of the input, blocks until the node is closed. */
    void converse(InputStream commands, JsonLines replies) throws IOException {
        Utf8Lines lines = new Utf8Lines(commands);
        while (!hasLeft) {
            try {
                String line = lines.next();
                if (line == null) {
                    node.onDispose().block();
                    return;
                }
                replies.write(replyTo(line));
            } catch (CharConversionException malformed) {
                replies.write(error(String.valueOf(malformed.getMessage())));
            }
        }
    }

    /** Executes a command and returns its reply. Never throws: a failure becomes an error reply. */
    ObjectNode replyTo(String line) {
        try {
            NodeRequest request = NodeRequest.parse(line);
            return execute(request);
        } catch (BadLineException | GossipException refused) {
            return error(String.valueOf(refused.getMessage()));
        } catch (RuntimeException fault) {
            LOG.error("a command failed", fault);
            return error(fault.toString());
        }
    }

    private static ObjectNode error(String message) {
        return JsonLines.reply("error").put("message", message);
    }

    private ObjectNode execute(NodeRequest request) {
        return switch (request.verb()) {
            case PUT -> put(request);
            case REMOVE -> remove(request);
            case ADD -> written(request, topic(request).add(request.argument(1), request.argument(2)));
            case DISCARD -> written(request, topic(request).discard(request.argument(1), request.argument(2)));
            case PUBLISH -> publish(request);
            case GET -> get(request);
            case STATE -> state(request);
            case MODE -> mode(request);
            case MEMBERS -> members(request);
            case AGREEMENT -> agreement(request);
            case EXPLAIN -> explain(request);
            case WATCH -> watch(request);
            case LEAVE -> leave(request);
        };
    }

    private ObjectNode put(NodeRequest request) {
        return written(request, topic(request).put(request.argument(1), request.argument(2), request.options()));
    }

    private ObjectNode remove(NodeRequest request) {
        return written(request, topic(request).remove(request.argument(1), request.options()));
    }

    private ObjectNode written(NodeRequest request, Version version) {
        ObjectNode reply = replyWithTopic(request)
                .put("key", request.argument(1))
                .put("origin", version.origin().name());
        return withVersion(reply, request, topic(request).topic(), version);
    }

    private ObjectNode publish(NodeRequest request) {
        ReportedEvents topic = eventTopics.get(request.argument(0));
        if (topic == null) {
            throw new BadLineException("'" + request.argument(0) + "' is not an open topic of events; open are "
                    + (eventTopics.isEmpty() ? "none" : String.join(", ", eventTopics.keySet())) + " (--events)");
        }
        Version version = topic.publish(request.argument(1), request.options());
        return withVersion(replyWithTopic(request), request, topic.topic(), version);
    }

    /** Adds the version of a write, and the members that hold it if the request waits for them. */
    private static ObjectNode withVersion(
            ObjectNode reply, NodeRequest request, ReplicatedTopic topic, Version version) {
        reply.put("timestamp", version.timestamp()).put("time", JsonLines.time(version));
        request.options().ack().ifPresent(wanted -> {
            Held held =
                    ReportedTopic.held(topic, version, wanted, request.options().within());
            ArrayNode by = reply.putArray("heldBy");
            new TreeSet<>(held.by()).forEach(by::add);
            reply.put("tookMillis", held.took().toMillis());
        });
        return reply;
    }

    private ObjectNode explain(NodeRequest request) {
        ObjectNode reply = replyWithTopic(request).put("key", request.argument(1));
        ObjectNode members = reply.putObject("members");
        for (Explanation.Holder member :
                topic(request).explain(request.argument(1)).members()) {
            members.put(member.name(), member.receipt().name().toLowerCase(Locale.ROOT));
        }
        return reply;
    }

    private ObjectNode watch(NodeRequest request) {
        topic(request).watch(request.argument(1));
        return replyWithTopic(request).put("prefix", request.argument(1));
    }

    private ObjectNode get(NodeRequest request) {
        String key = request.argument(1);
        return replyWithTopic(request)
                .put("key", key)
                .put("value", topic(request).get(key));
    }

    private ObjectNode state(NodeRequest request) {
        ObjectNode reply = replyWithTopic(request);
        ObjectNode entries = reply.putObject("entries");
        topic(request).state().forEach(entries::put);
        return reply;
    }

    private ObjectNode mode(NodeRequest request) {
        ReportedTopic topic = topic(request);
        ModeName name = modeName(request.argument(1));
        Mode previous = topic.switchTo(name.every(interval), scope(request));
        return replyWithTopic(request)
                .put("mode", name.toString())
                .put("previous", ModeName.of(previous).toString());
    }

    private static ModeName modeName(String word) {
        try {
            return ModeName.parse(word);
        } catch (IllegalArgumentException unknown) {
            throw new BadLineException(String.valueOf(unknown.getMessage()));
        }
    }

    private static Scope scope(NodeRequest request) {
        if (request.arguments().size() < 3) {
            return Scope.LOCAL;
        }
        if (request.argument(2).equals("cluster")) {
            return Scope.CLUSTER;
        }
        throw new BadLineException("'" + request.argument(2) + "' is not a scope; it must be cluster for all nodes, or"
                + " nothing for this node");
    }

    private ObjectNode members(NodeRequest request) {
        ObjectNode reply = reply(request);
        ArrayNode list = reply.putArray("members");
        for (Member member : members.now()) {
            ObjectNode row = list.addObject()
                    .put("name", member.name())
                    .put("address", member.address())
                    .put("state", member.state().name().toLowerCase(Locale.ROOT));
            member.zone().ifPresent(zone -> row.put("zone", zone));
        }
        return reply;
    }

    private ObjectNode agreement(NodeRequest request) {
        Agreement agreement = topic(request).agreement();
        return replyWithTopic(request)
                .put("members", agreement.members())
                .put("holding", agreement.holding())
                .put("behindMillis", agreement.behind().toMillis());
    }

    private ObjectNode leave(NodeRequest request) {
        hasLeft = true;
        node.leave().block(LEAVE_LIMIT);
        return reply(request);
    }

    private static ObjectNode reply(NodeRequest request) {
        return JsonLines.reply(request.verb().word());
    }

    private static ObjectNode replyWithTopic(NodeRequest request) {
        return reply(request).put("topic", request.argument(0));
    }

    private ReportedTopic topic(NodeRequest request) {
        String name = request.argument(0);
        ReportedTopic topic = topics.get(name);
        if (eventTopics.containsKey(name)) {
            throw new BadLineException("'" + request.verb().word() + "' is not supported by topic '" + name
                    + "', which contains events; use: " + Verb.PUBLISH.usage());
        }
        if (topic == null) {
            throw new BadLineException("topic '" + name + "' is not open here; open are "
                    + (topics.isEmpty() ? "none" : String.join(", ", topics.keySet())) + " (--topic)");
        }
        return topic;
    }
}
