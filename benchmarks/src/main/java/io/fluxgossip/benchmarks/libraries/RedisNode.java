package io.fluxgossip.benchmarks.libraries;

import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.push.PushMessage;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client of Redis. State uses client-side caching: the server invalidates changed keys, and the next read fetches the
 * new value. Events use pub/sub. Node 0 starts {@code redis-server}, which must be installed, without persistence.
 */
final class RedisNode implements Node {

    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final @Nullable Process server;
    private final RedisClient client;
    private final StatefulRedisConnection<String, String> connection;

    RedisNode(int number, int port) throws IOException {
        server = number > 0
                ? null
                : new ProcessBuilder(
                                "redis-server", "--port", String.valueOf(port), "--bind", "127.0.0.1", "--save", "")
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        client = RedisClient.create(RedisURI.create("127.0.0.1", port));
        connection = connect(client);
    }

    /** Retries, because a new server does not accept connections at once. */
    private static StatefulRedisConnection<String, String> connect(RedisClient client) throws IOException {
        long deadline = System.nanoTime() + START_NANOS;
        while (true) {
            try {
                return client.connect();
            } catch (RedisConnectionException refused) {
                if (System.nanoTime() > deadline) {
                    throw new IOException("redis-server does not accept connections", refused);
                }
            }
        }
    }

    @Override
    public State state() {
        return tracking(new CachedState());
    }

    /** Each write is a {@code SET} and a {@code PUBLISH}. Lettuce pipelines them, since no reply is awaited. */
    @Override
    public State stateWithChanges() {
        return tracking(new CachedState() {
            @Override
            public void put(String key, String value) {
                RedisFuture<String> unusedReply = connection.async().set(key, value);
                RedisFuture<Long> unusedCount = connection.async().publish(NAME, value);
            }

            @Override
            public void subscribe(Consumer<String> subscriber) {
                events(subscriber);
            }
        });
    }

    @Override
    public Reader remoteReader() {
        return connection.sync()::get;
    }

    /** The notification of a step carries its rows, so that a reader needs no further round trip. */
    @Override
    public Consumer<Map<String, String>> stepWriter() {
        RedisAsyncCommands<String, String> redis = connection.async();
        return step -> {
            StringJoiner rows = new StringJoiner(" ");
            step.forEach((key, value) -> rows.add(key).add(value));
            var _ = redis.multi();
            var _ = redis.mset(step);
            var _ = redis.publish(NAME, rows.toString());
            var _ = redis.exec();
        };
    }

    @Override
    public void onStepValue(Consumer<String> subscriber) {
        Map<String, String> replica = new ConcurrentHashMap<>();
        events(rows -> {
            String[] words = rows.split(" ", -1);
            for (int key = 0; key < words.length; key += 2) {
                subscriber.accept(replica.merge(words[key], words[key + 1], (_, next) -> next));
            }
        });
    }

    /** Returns the client-side cache of this client. Closing it closes the client. */
    NearCache nearCache() {
        CachedState state = new CachedState();
        tracking(state);
        return new NearCache() {
            @Override
            public @Nullable String get(String key) {
                return state.get(key);
            }

            @Override
            public void change(String key, String value) {
                state.put(key, value);
            }

            @Override
            public long misses() {
                return state.misses.sum();
            }

            @Override
            public void close() {
                RedisNode.this.close();
            }
        };
    }

    private State tracking(CachedState state) {
        connection.addListener(state::invalidate);
        connection.sync().clientTracking(TrackingArgs.Builder.enabled());
        return state;
    }

    private class CachedState implements State {
        private final Map<String, String> cache = new HashMap<>();
        private final LongAdder misses = new LongAdder();
        private long invalidations;

        private synchronized void invalidate(PushMessage message) {
            if (message.getType().equals("invalidate")) {
                invalidations++;
                if (message.getContent(StringCodec.UTF8::decodeKey).get(1) instanceof List<?> keys) {
                    keys.forEach(cache::remove);
                } else {
                    cache.clear();
                }
            }
        }

        private @Nullable String get(String key) {
            long before;
            synchronized (this) {
                String cached = cache.get(key);
                if (cached != null) {
                    return cached;
                }
                before = invalidations;
            }
            misses.increment();
            String value = connection.sync().get(key);
            synchronized (this) {
                if (value != null && invalidations == before) {
                    cache.put(key, value);
                }
            }
            return value;
        }

        @Override
        public void put(String key, String value) {
            connection.sync().set(key, value);
        }

        @Override
        public void load(Map<String, String> entries) {
            List<RedisFuture<String>> written = new ArrayList<>();
            entries.forEach((key, value) -> written.add(connection.async().set(key, value)));
            LettuceFutures.awaitAll(1, TimeUnit.MINUTES, written.toArray(RedisFuture[]::new));
        }

        @Override
        public Reader reader() {
            return this::get;
        }

        @Override
        public int size() {
            return Math.toIntExact(connection.sync().dbsize());
        }

        @Override
        public void subscribe(Consumer<String> subscriber) {
            // An invalidation carries no value, so a client has no change feed.
        }
    }

    @Override
    public Events events(Consumer<String> subscriber) {
        StatefulRedisPubSubConnection<String, String> subscription = client.connectPubSub();
        subscription.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
                subscriber.accept(message);
            }
        });
        subscription.sync().subscribe(NAME);
        return event -> {
            var _ = connection.async().publish(NAME, event);
        };
    }

    @Override
    public void close() {
        client.shutdown();
        if (server != null) {
            server.destroy();
        }
    }
}
