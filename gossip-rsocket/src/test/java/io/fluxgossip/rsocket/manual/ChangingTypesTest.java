package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberTopics;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** Deploys each version of the guide's two recipes under writes and deletes, with one step back from each. */
@Tag("slow")
class ChangingTypesTest {

    private static final int KEYS = 100;

    /** The other keys are written only once, by the original version. */
    private static final int BUSY_KEYS = 30;

    /** A running version of the service, whose articles are reduced to their names. */
    private record Service(
            BiFunction<String, String, Mono<?>> put,
            Function<String, Mono<?>> remove,
            Supplier<Map<String, String>> read) {}

    private record Original(String title) {}

    private record Article(String name, String title) {
        Article {
            // docs begin
            title = title != null ? title : name;
            name = title;
            // docs end
        }
    }

    private record NewNameFirst(String name, String title) {
        NewNameFirst {
            name = name != null ? name : title;
            title = name;
        }
    }

    private static final Codec<Article> JSON = Codec.json(Article.class);

    private record Renamed(String name) {
        Renamed {
            // docs begin
            Objects.requireNonNull(name, "name");
            // docs end
        }
    }

    private record Product(Map<String, String> names) {
        static Product of(Article article) {
            return new Product(Map.of("en", article.name()));
        }
    }

    private record Catalog(Topic<String, Article> articles, Topic<String, Product> products) {
        // docs begin
        Mono<Void> put(String id, Article article) {
            return Mono.when(articles.put(id, article), products.put(id, Product.of(article)));
        }

        Mono<Void> remove(String id) {
            return Mono.when(articles.remove(id), products.remove(id));
        }
        // docs end
    }

    private static <V> Topic<String, V> open(GossipNode node, String name, Class<V> type) {
        return node.topic(TopicSpec.of(name, Codec.utf8(), Codec.json(type)));
    }

    private static <V> Service serve(Topic<String, V> topic, Function<String, V> create, Function<V, String> nameOf) {
        return new Service((id, name) -> topic.update(id, old -> create.apply(name)), topic::remove, () -> {
            Map<String, String> names = new HashMap<>();
            topic.snapshot().forEach((id, value) -> names.put(id, nameOf.apply(value)));
            return names;
        });
    }

    private static Service original(GossipNode node) {
        return serve(open(node, "articles", Original.class), Original::new, Original::title);
    }

    private static Service bothNames(GossipNode node) {
        return serve(open(node, "articles", Article.class), name -> new Article(name, name), Article::name);
    }

    private static Service rewriting(GossipNode node) {
        Topic<String, Article> articles = open(node, "articles", Article.class);
        // docs begin
        node.singleton("rewrite-articles")
                .run(stop -> articles.converged(Ack.holders())
                        .next()
                        .flatMapIterable(state -> state.entries().keySet())
                        .filter(id -> outlivesItsWriter(articles.entry(id)))
                        .concatMap(id -> articles.update(id, article -> article), 0)
                        .then(articles.converged(Ack.holders()).next())
                        .doOnNext(state -> System.out.println("all articles are rewritten")))
                .subscribe();
        // docs end
        return bothNames(node);
    }

    private static boolean outlivesItsWriter(@Nullable Entry entry) {
        // docs begin
        return entry != null && !entry.isOwned();
        // docs end
    }

    private static Service newNameFirst(GossipNode node) {
        return serve(
                open(node, "articles", NewNameFirst.class), name -> new NewNameFirst(name, name), NewNameFirst::name);
    }

    private static Service renamed(GossipNode node) {
        return serve(open(node, "articles", Renamed.class), Renamed::new, Renamed::name);
    }

    private static Service writingBoth(GossipNode node, Service reader) {
        Catalog catalog = new Catalog(open(node, "articles", Article.class), open(node, "products", Product.class));
        return new Service((id, name) -> catalog.put(id, new Article(name, name)), catalog::remove, reader.read);
    }

    private static Service copying(GossipNode node) {
        Topic<String, Article> articles = open(node, "articles", Article.class);
        Topic<String, Product> products = open(node, "products", Product.class);
        // docs begin
        View<String, Product> converted = articles.view().mapValues((id, article) -> Product.of(article));
        node.singleton("copy-articles")
                .run(stop -> articles.converged(Ack.holders())
                        .next()
                        .then(products.mirror(converted.diffs(Duration.ZERO).takeUntilOther(stop))))
                .subscribe();
        // docs end
        return writingBoth(node, bothNames(node));
    }

    private static Service moved(GossipNode node) {
        return serve(
                open(node, "products", Product.class),
                name -> new Product(Map.of("en", name)),
                product -> product.names().getOrDefault("en", ""));
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SampleSize.of(1, 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void renamingAFieldLosesNothing(int seed) {
        deployInTurn(
                seed,
                List.of(
                        ChangingTypesTest::original,
                        ChangingTypesTest::bothNames,
                        ChangingTypesTest::rewriting,
                        ChangingTypesTest::newNameFirst,
                        ChangingTypesTest::renamed));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void movingToANewTopicLosesNothing(int seed) {
        deployInTurn(
                seed,
                List.of(
                        ChangingTypesTest::bothNames,
                        ChangingTypesTest::copying,
                        node -> writingBoth(node, moved(node)),
                        ChangingTypesTest::moved));
    }

    @Test
    void rewriteKeepsLifetimesAndOwnersAndACopyHasNeither() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, Original> old = open(cluster.node("n1"), "articles", Original.class);
            old.put("expiring", new Original("a"), Put.expiring(Duration.ofMinutes(1)))
                    .block();
            old.put("owned", new Original("b"), Put.owned()).block();
            Service service = rewriting(cluster.node("n2"));
            copying(cluster.node("n2"));
            cluster.advance(Duration.ofSeconds(40));

            Entry rewritten = Objects.requireNonNull(old.entry("expiring"));
            assertThat(rewritten.value()).isEqualTo(JSON.encode(new Article("a", "a")));
            Topic<String, Product> products = open(cluster.node("n2"), "products", Product.class);
            assertThat(products.keys())
                    .hasSize(2)
                    .noneMatch(id -> Objects.requireNonNull(products.entry(id)).expires());
            cluster.crash("n1");
            cluster.advance(Duration.ofSeconds(21));
            assertThat(service.read.get()).isEmpty();
        }
    }

    private static void deployInTurn(int seed, List<Function<GossipNode, Service>> versions) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, seed, NodeSpec::strict)) {
            Fleet fleet = new Fleet(cluster, seed, versions.get(0));
            for (int version = 1; version < versions.size(); version++) {
                fleet.deploy(versions.get(version));
                fleet.deploy(versions.get(version - 1));
                fleet.deploy(versions.get(version));
            }
        }
    }

    /** The instances that receive requests, and what their clients have written. */
    private static final class Fleet {
        private final SimulatedCluster cluster;
        private final Random random;
        private final Map<GossipNode, Service> serving = new LinkedHashMap<>();
        private final Map<String, String> expected = new HashMap<>();

        Fleet(SimulatedCluster cluster, int seed, Function<GossipNode, Service> version) {
            this.cluster = cluster;
            this.random = new Random(seed);
            cluster.nodes().forEach(node -> serving.put(node, version.apply(node)));
            IntStream.range(0, KEYS).forEach(key -> write(key, false));
            cluster.runUntilConverged();
        }

        private void write(int key, boolean deletes) {
            Service service = List.copyOf(serving.values()).get(random.nextInt(serving.size()));
            String id = "article-" + key;
            if (deletes) {
                expected.remove(id);
                service.remove.apply(id).block();
            } else {
                String name = "name-" + random.nextInt();
                expected.put(id, name);
                service.put.apply(id, name).block();
            }
        }

        private void writeDuring(Mono<?> step) {
            CompletableFuture<?> done = step.and(Mono.delay(Duration.ofSeconds(1), cluster.scheduler()))
                    .timeout(Duration.ofMinutes(1), cluster.scheduler())
                    .toFuture();
            while (!done.isDone()) {
                write(random.nextInt(BUSY_KEYS), random.nextInt(4) == 0);
                cluster.advance(Duration.ofMillis(20));
            }
            done.join();
        }

        private static boolean reportsEndOf(Set<String> topics, Throwable failure) {
            return failure instanceof NotHandedOverException
                    && String.valueOf(failure.getMessage()).contains("the last copy of the topics " + topics + ", and");
        }

        private Set<String> topicsOf(GossipNode node, GossipNode asker) {
            return cluster.await(asker.topicsOfMembers()
                    .filter(answer -> answer.member().id().equals(node.id()))
                    .flatMapIterable(MemberTopics::topics)
                    .map(TopicInfo::name)
                    .filter(Set.of("articles", "products")::contains)
                    .collect(TreeSet::new, Set::add));
        }

        void deploy(Function<GossipNode, Service> version) {
            for (GossipNode old : List.copyOf(serving.keySet())) {
                GossipNode node = cluster.add("pod-" + cluster.time().toMillis());
                Service service = version.apply(node);
                writeDuring(node.ready());
                serving.put(node, service);
                serving.remove(old);
                Set<String> ending = topicsOf(old, node);
                ending.removeAll(topicsOf(node, old));
                writeDuring(old.leave().onErrorComplete(failure -> reportsEndOf(ending, failure)));
                cluster.advance(Duration.ofSeconds(2));
                assertThat(serving.values())
                        .allSatisfy(each -> assertThat(each.read.get()).isEqualTo(expected));
            }
        }
    }
}
