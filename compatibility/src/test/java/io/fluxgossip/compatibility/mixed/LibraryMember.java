package io.fluxgossip.compatibility.mixed;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Topology;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * A node of the version whose class loader has loaded this class. It calls only what the release has.
 *
 * <p>Time stands still during a call, and a call is done when it returns.
 */
public final class LibraryMember implements Member {

    private static final String EVENTS = "events";

    private final GossipNode node;
    private final Topic<String, String> plain;
    private final CounterTopic<String> counters;
    private final SetTopic<String, String> tags;
    private final SiblingsTopic<String, String> carts;
    private final EventTopic<String> events;
    private final Set<String> received = new HashSet<>();

    /**
     * Starts a node.
     *
     * @param seeds names of other nodes
     * @param isSync whether the plain topic pushes updates
     * @param isPlaced whether the node has a zone, and its counters and sets a topology
     */
    public LibraryMember(
            String name, String[] seeds, Wire wire, Scheduler time, Long randomSeed, Boolean isSync, Boolean isPlaced) {
        NodeSpec settings = NodeSpec.of("mixed", name);
        node = start(
                isPlaced ? settings.zone("zone" + name.hashCode() % 2) : settings, name, seeds, wire, time, randomSeed);
        Mode mode = isSync ? Mode.sync() : Mode.async(Duration.ofMillis(300));
        plain = node.topic(TopicSpec.of("plain", Codec.utf8(), Codec.utf8()).mode(mode));
        MergingSpec<CounterTopic<String>> ofCounters = TopicSpec.counter("counters", Codec.utf8());
        MergingSpec<SetTopic<String, String>> ofTags = TopicSpec.set("tags", Codec.utf8(), Codec.utf8());
        counters = node.topic(isPlaced ? ofCounters.topology(Topology.line()).mode(mode) : ofCounters);
        tags = node.topic(isPlaced ? ofTags.topology(Topology.star()) : ofTags);
        carts = node.topic(TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()));
        events = node.topic(TopicSpec.events(EVENTS, Codec.utf8()));
        events.payloads().subscribe(received::add);
    }

    @Override
    public void put(String key, String value) {
        plain.put(key, value).subscribe();
    }

    @Override
    public void remove(String key) {
        plain.remove(key).subscribe();
    }

    @Override
    public void add(String key, long amount) {
        counters.add(key, amount).subscribe();
    }

    @Override
    public void tag(String key, String element) {
        tags.add(key, element).subscribe();
    }

    @Override
    public void append(String key, String value) {
        carts.put(key, value).subscribe();
    }

    @Override
    public void publish(String event) {
        events.publish(event).subscribe();
    }

    @Override
    public boolean hasReceived(Set<String> some) {
        return received.containsAll(some);
    }

    @Override
    public CompletableFuture<@Nullable Void> whenReadyForEvents() {
        return events.ready().toFuture();
    }

    @Override
    public Map<String, String> values() {
        return plain.snapshot();
    }

    @Override
    public long count(String key) {
        Long count = counters.get(key);
        return count == null ? 0 : count;
    }

    @Override
    public Map<String, String> fingerprints() {
        Map<String, String> texts = new TreeMap<>();
        node.fingerprints()
                .subscribe(all -> all.forEach((topic, fingerprint) -> texts.put(topic, fingerprint.toString())));
        texts.remove(EVENTS);
        return texts;
    }

    @Override
    public int othersAlive() {
        return node.currentMembers().size();
    }

    @Override
    public void leave() {
        node.leave().onErrorComplete().subscribe();
    }

    @Override
    public void stop() {
        node.dispose();
    }

    static GossipNode start(NodeSpec spec, String name, String[] seeds, Wire wire, Scheduler time, long randomSeed) {
        AtomicReference<GossipNode> started = new AtomicReference<>();
        spec.seeds(Seeds.fixed(
                        Stream.of(seeds).map(seed -> new Address(seed, 1)).toArray(Address[]::new)))
                .timers(time)
                .delivery(time)
                .randomSeed(randomSeed)
                .start(new FrameTransport(name, wire))
                .subscribe(started::set);
        return Objects.requireNonNull(started.get(), "a node without storage starts at once");
    }
}
