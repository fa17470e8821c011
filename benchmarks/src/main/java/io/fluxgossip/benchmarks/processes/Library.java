package io.fluxgossip.benchmarks.processes;

import com.hazelcast.config.Config;
import com.hazelcast.core.EntryAdapter;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.replicatedmap.ReplicatedMap;
import com.hazelcast.topic.ITopic;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.clusters.peers.HazelcastPeer;
import io.fluxgossip.benchmarks.clusters.peers.JGroupsPeer;
import io.fluxgossip.benchmarks.clusters.peers.Tunings;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.blocks.ReplicatedHashMap;

/**
 * A library with its settings. Each has a nested class, so that a process loads no class of the other libraries. Tuned
 * settings are those of {@link Tunings}.
 */
public enum Library {
    FLUX,
    JGROUPS,
    JGROUPS_TUNED,
    HAZELCAST,
    HAZELCAST_TUNED;

    private static final String NAME = "benchmark";
    private static final Duration START = Duration.ofMinutes(1);

    /** What is sent: entries of a replicated map, or events for all nodes. */
    public enum Kind {
        STATE,
        EVENTS
    }

    /** Writes a value; events have no key. */
    @FunctionalInterface
    interface Writer {
        void write(String key, String value) throws Exception;
    }

    /**
     * Starts the node of this process, and returns when it has joined.
     *
     * @param port of node 0; those of the others follow
     * @param subscriber receives each value that reaches this node
     */
    Writer open(Kind kind, int number, int port, Consumer<String> subscriber) throws Exception {
        return switch (this) {
            case FLUX -> OfFlux.open(kind, number, port, subscriber);
            case JGROUPS, JGROUPS_TUNED -> OfJGroups.open(kind, number, port, this == JGROUPS_TUNED, subscriber);
            case HAZELCAST, HAZELCAST_TUNED ->
                OfHazelcast.open(kind, number, port, this == HAZELCAST_TUNED, subscriber);
        };
    }

    /** Returns the name in tables and on the command line, such as {@code jgroups tuned}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static final class OfFlux {

        static Writer open(Kind kind, int number, int port, Consumer<String> subscriber) {
            GossipNode node = RSocketGossip.cluster(NAME)
                    .bind("127.0.0.1", port + number)
                    .seeds(Seeds.fixed("127.0.0.1:" + port))
                    .startNow(START);
            if (kind == Kind.EVENTS) {
                EventTopic<String> events = node.topic(TopicSpec.events(NAME, Codec.utf8()));
                events.payloads().subscribe(subscriber);
                node.ready().block(START);
                return (key, value) -> events.publish(value).subscribe();
            }
            Topic<String, String> state = node.topic(TopicSpec.of(NAME, Codec.utf8(), Codec.utf8()));
            state.changes().subscribe(change -> {
                if (change instanceof Change.Put<String, String> put) {
                    subscriber.accept(put.value());
                }
            });
            node.ready().block(START);
            return (key, value) -> state.put(key, value).subscribe();
        }
    }

    private static final class OfJGroups {

        static Writer open(Kind kind, int number, int port, boolean isTuned, Consumer<String> subscriber)
                throws Exception {
            JChannel channel = JGroupsPeer.channel(number, port);
            if (isTuned) {
                Tunings.jgroups(channel.getProtocolStack().getTransport());
            }
            if (kind == Kind.EVENTS) {
                channel.setReceiver(new Receiver() {
                    @Override
                    public void receive(Message message) {
                        subscriber.accept(new String(
                                message.getArray(), message.getOffset(), message.getLength(), StandardCharsets.UTF_8));
                    }
                });
                channel.connect(NAME);
                return (key, value) -> channel.send(new BytesMessage(null, value.getBytes(StandardCharsets.UTF_8)));
            }
            ReplicatedHashMap<String, String> map = new ReplicatedHashMap<>(channel.connect(NAME));
            map.addNotifier(new JGroupsPeer.Subscriber(subscriber));
            map.start(START.toMillis());
            return map::put;
        }
    }

    private static final class OfHazelcast {

        static Writer open(Kind kind, int number, int port, boolean isTuned, Consumer<String> subscriber) {
            Config config = HazelcastPeer.config(number, port);
            HazelcastInstance node = Hazelcast.newHazelcastInstance(isTuned ? Tunings.hazelcast(config) : config);
            if (kind == Kind.EVENTS) {
                ITopic<String> events = isTuned ? node.getTopic(NAME) : node.getReliableTopic(NAME);
                events.addMessageListener(message -> subscriber.accept(message.getMessageObject()));
                return (key, value) -> events.publish(value);
            }
            ReplicatedMap<String, String> map = node.getReplicatedMap(NAME);
            map.addEntryListener(new EntryAdapter<String, String>() {
                @Override
                public void onEntryEvent(EntryEvent<String, String> event) {
                    subscriber.accept(event.getValue());
                }
            });
            return map::put;
        }
    }
}
