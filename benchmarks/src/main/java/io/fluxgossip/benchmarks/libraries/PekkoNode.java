package io.fluxgossip.benchmarks.libraries;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;

/** An actor system of Pekko. State is one LWWMap of Distributed Data, or 16 if tuned. */
final class PekkoNode implements Node {

    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
    private static final int CONCURRENT_WRITES = 64;

    private static final String BASE = """
            pekko.actor.provider = cluster
            pekko.remote.artery.canonical.hostname = "127.0.0.1"
            pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
            pekko.loglevel = OFF
            pekko.stdout-loglevel = OFF
            pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
            pekko.remote.artery.canonical.port =\s""";

    private static final String TUNING = """
            pekko.cluster.distributed-data.gossip-interval = 200 ms
            pekko.cluster.distributed-data.notify-subscribers-interval = 50 ms
            pekko.cluster.distributed-data.max-delta-elements = 5000
            pekko.cluster.distributed-data.delta-crdt.max-delta-size = 500
            pekko.remote.artery.advanced.maximum-frame-size = 4 MiB
            pekko.remote.artery.advanced.buffer-pool-size = 32
            pekko.remote.artery.advanced.outbound-message-queue-size = 30000
            """;

    private final ActorSystem system;
    private final List<Key<LWWMap<String, String>>> shards;

    PekkoNode(int number, int port, boolean isTuned) {
        String config = (isTuned ? TUNING : "") + BASE + (number == 0 ? port : 0);
        system = ActorSystem.create(NAME, ConfigFactory.parseString(config).withFallback(ConfigFactory.load()));
        Cluster.get(system).join(new Address("pekko", NAME, "127.0.0.1", port));
        shards = IntStream.range(0, isTuned ? 16 : 1)
                .mapToObj(shard -> LWWMapKey.<String, String>create(NAME + "-" + shard))
                .toList();
    }

    @Override
    public State state() {
        return new ShardedState();
    }

    private final class ShardedState implements State {
        private final DistributedData data = DistributedData.get(system);
        private final Semaphore permits = new Semaphore(CONCURRENT_WRITES);

        @Override
        public void put(String key, String value) throws InterruptedException {
            permits.acquire();
            Replicator.Update<LWWMap<String, String>> update = new Replicator.Update<>(
                    shardOf(key),
                    LWWMap.create(),
                    Replicator.writeLocal(),
                    map -> map.put(data.selfUniqueAddress(), key, value));
            CompletableFuture<Object> _ = ask(update).whenComplete((done, failure) -> permits.release());
        }

        /** Fetches each shard at most once, because each fetch is a message to the replicator. */
        @Override
        public Reader reader() {
            Map<Key<LWWMap<String, String>>, LWWMap<String, String>> fetched = new HashMap<>();
            return key ->
                    fetched.computeIfAbsent(shardOf(key), this::fetch).get(key).getOrElse(() -> null);
        }

        @Override
        public int size() {
            return shards.stream().mapToInt(shard -> fetch(shard).size()).sum();
        }

        /** Passes all values of a shard after each change, because Pekko does not report which have changed. */
        @Override
        public void subscribe(Consumer<String> subscriber) {
            ActorRef actor = actor(message -> {
                if (message instanceof Replicator.Changed<?> changed
                        && changed.dataValue() instanceof LWWMap<?, ?> map) {
                    map.getEntries().values().forEach(value -> subscriber.accept((String) value));
                }
            });
            shards.forEach(shard -> data.replicator().tell(new Replicator.Subscribe<>(shard, actor), actor));
        }

        private Key<LWWMap<String, String>> shardOf(String key) {
            return shards.get(Math.floorMod(key.hashCode(), shards.size()));
        }

        private LWWMap<String, String> fetch(Key<LWWMap<String, String>> shard) {
            Object answer =
                    ask(new Replicator.Get<>(shard, Replicator.readLocal())).join();
            return answer instanceof Replicator.GetSuccess<?> found ? found.get(shard) : LWWMap.create();
        }

        private CompletableFuture<Object> ask(Object request) {
            return Patterns.ask(data.replicator(), request, WRITE_TIMEOUT.multipliedBy(2))
                    .toCompletableFuture();
        }
    }

    private ActorRef actor(Consumer<Object> receiver) {
        return system.actorOf(Props.create(Forwarder.class, () -> new Forwarder(receiver)));
    }

    @Override
    public int memberCount() {
        ClusterEvent.CurrentClusterState state = Cluster.get(system).state();
        return state.members()
                .count(member -> member.status().equals(MemberStatus.up())
                        && !state.unreachable().contains(member));
    }

    /** An unreachable member is suspected: it stays in the cluster, and may return. */
    @Override
    public OptionalInt unsuspectedCount() {
        return OptionalInt.of(memberCount());
    }

    @Override
    public void close() throws Exception {
        var _ = system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static final class Forwarder extends AbstractActor {
        private final Consumer<Object> receiver;

        Forwarder(Consumer<Object> receiver) {
            this.receiver = receiver;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().matchAny(receiver::accept).build();
        }
    }
}
