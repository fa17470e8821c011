package consumer;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.rsocket.RSocketGossip;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Starts the {@link Shop} with a seed that is down, sends requests, and then lets a member with 100 articles dial it.
 * The arguments are the number of requests, how many of them are refused at once, and whether there is an Actuator.
 */
public final class SlowJoin {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private SlowJoin() {}

    public static void main(String[] args) {
        try {
            run(Integer.parseInt(args[0]), Integer.parseInt(args[1]), Boolean.parseBoolean(args[2]));
            Runtime.getRuntime().halt(0);
        } catch (Exception failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(int requests, int refused, boolean hasActuator) throws Exception {
        CompletableFuture<List<Address>> seedsOfHolder = new CompletableFuture<>();
        startHolder(Seeds.lookedUp("the shop", Mono.fromFuture(seedsOfHolder, true)));
        ApplicationContext shop = startShop().get(2, TimeUnit.MINUTES);
        String url = "http://127.0.0.1:" + shop.getEnvironment().getProperty("local.server.port");
        String liveness = url + "/actuator/health/liveness";
        if (hasActuator) {
            expect("200 {\"status\":\"UP\"}", send("GET", liveness, ofMinutes(1)).get());
        }

        List<CompletableFuture<String>> answers = Stream.generate(() -> send("POST", url + "/count", ofMinutes(1)))
                .limit(requests)
                .toList();
        CountDownLatch refusals = new CountDownLatch(refused);
        answers.forEach(answer -> answer.thenRun(refusals::countDown));
        expect(true, refusals.await(1, TimeUnit.MINUTES));
        if (hasActuator) {
            expect("200 {\"status\":\"UP\"}", send("GET", liveness, ofSeconds(1)).get());
        }
        expect(null, answers.getFirst().copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).get());
        expect(false, Shop.COUNT_OF_FIRST_JOB.isDone());

        seedsOfHolder.complete(List.of(shop.getBean(GossipNode.class).address()));
        List<String> all = answers.stream().map(CompletableFuture::join).toList();
        expect(refused, (int) all.stream().filter("503 retry after 1"::equals).count());
        expect(requests - refused, (int) all.stream().filter("200 100"::equals).count());
        expect(100, Shop.COUNT_OF_FIRST_JOB.get(1, TimeUnit.MINUTES));
    }

    private static void startHolder(Seeds seeds) {
        GossipNode holder = RSocketGossip.cluster("shop")
                .seeds(seeds)
                .node(node -> node.joinUnansweredWithin(Duration.ZERO))
                .startNow(ofMinutes(1));
        holder.topic(Shop.ARTICLES)
                .putAll(Flux.range(0, 100).map(id -> Map.entry("a" + id, "tea")))
                .block();
    }

    /** Completes when the web server runs. The start then goes on waiting, on a thread of its own. */
    private static CompletableFuture<ApplicationContext> startShop() {
        CompletableFuture<ApplicationContext> started = new CompletableFuture<>();
        SpringApplication application = new SpringApplication(Shop.class);
        application.setMainApplicationClass(Shop.class);
        application.addListeners(event -> {
            if (event instanceof ApplicationStartedEvent own) {
                started.complete(own.getApplicationContext());
            }
        });
        Thread.ofPlatform()
                .uncaughtExceptionHandler((_, failure) -> started.completeExceptionally(failure))
                .start(application::run);
        return started;
    }

    private static CompletableFuture<String> send(String method, String url, Duration limit) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(limit)
                .build();
        return CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(answer -> answer.statusCode() + " " + answer.body()
                        + answer.headers().firstValue("Retry-After").map("retry after "::concat).orElse(""));
    }

    private static void expect(Object expected, Object actual) {
        if (!String.valueOf(expected).equals(String.valueOf(actual))) {
            throw new IllegalStateException("expected " + expected + ", but was " + actual);
        }
    }
}
