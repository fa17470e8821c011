package io.fluxgossip.spring;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Keeps HTTP requests from an application until it has its state. They wait, since a proxy does not repeat a refused
 * {@code POST}, but all only until the same moment. From then on, an instance that stays unready answers 503 at once.
 */
final class StartingRequests {

    /** After the filter that observes requests, and before those that may read a topic, such as Spring Security's. */
    private static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 10;

    private static final String RETRY_AFTER_SECONDS = "1";

    private final StateArrival state;
    private final Predicate<String> isExempt;

    /** Completes with whether the state has arrived in time. The first request that needs it starts the time. */
    private final Supplier<CompletableFuture<Boolean>> outcome;

    StartingRequests(StateArrival state, BeanFactory beans, Duration maxWait) {
        this.state = state;
        this.isExempt = ClassUtils.isPresent(ActuatorPaths.REQUIRED, getClass().getClassLoader())
                ? new ActuatorPaths(beans)
                : _ -> false;
        this.outcome = SingletonSupplier.of(
                () -> state.outcome().completeOnTimeout(false, maxWait.toMillis(), TimeUnit.MILLISECONDS));
    }

    private boolean passesAtOnce(String path) {
        return state.hasArrived() || isExempt.test(path);
    }

    /** The filter of WebFlux. A waiting request takes no thread. */
    @Order(ORDER)
    record Reactive(StartingRequests requests) implements WebFilter {

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
            if (requests.passesAtOnce(
                    exchange.getRequest().getPath().pathWithinApplication().value())) {
                return chain.filter(exchange);
            }
            return Mono.fromFuture(requests.outcome.get(), /* suppressCancel= */ true)
                    .publishOn(Schedulers.parallel())
                    .flatMap(hasState -> hasState ? chain.filter(exchange) : refuse(exchange));
        }

        private static Mono<Void> refuse(ServerWebExchange exchange) {
            exchange.getResponse().setStatusCode(HttpStatus.SERVICE_UNAVAILABLE);
            exchange.getResponse().getHeaders().set(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS);
            return Mono.empty();
        }
    }

    /**
     * The filter of a servlet container. Requests wait on at most half of its threads, so that probes are answered, and
     * further ones are refused. They cannot wait asynchronously, since most filters skip a request that is dispatched
     * again.
     */
    @Order(ORDER)
    static final class Blocking extends OncePerRequestFilter {

        static {
            // On the module path, Tomcat has the Servlet API in a module of its own name.
            Class<?> api = ClassUtils.resolveClassName("jakarta.servlet.Filter", Blocking.class.getClassLoader());
            Blocking.class.getModule().addReads(api.getModule());
        }

        /** The size of the server's pool, unless it is set. Tomcat and Jetty have the same. */
        private static final int DEFAULT_THREADS =
                ClassUtils.isPresent("io.undertow.Undertow", Blocking.class.getClassLoader())
                        ? 8 * Math.max(2, Runtime.getRuntime().availableProcessors())
                        : 200;

        private final StartingRequests requests;
        private final Semaphore spareThreads;

        Blocking(StartingRequests requests, Environment environment) {
            int threads = Stream.of("tomcat.threads.max", "jetty.threads.max", "undertow.threads.worker")
                    .mapToInt(name -> Binder.get(environment)
                            .bind("server." + name, Integer.class)
                            .orElse(0))
                    .filter(size -> size > 0)
                    .min()
                    .orElse(DEFAULT_THREADS);
            this.requests = requests;
            this.spareThreads = new Semaphore(threads / 2);
        }

        @Override
        protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            String path = Objects.requireNonNullElse(request.getPathInfo(), request.getServletPath());
            if (requests.passesAtOnce(path) || awaitState()) {
                chain.doFilter(request, response);
            } else {
                response.setStatus(HttpStatus.SERVICE_UNAVAILABLE.value());
                response.setHeader(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS);
            }
        }

        private boolean awaitState() {
            int taken = Thread.currentThread().isVirtual() ? 0 : 1;
            if (!spareThreads.tryAcquire(taken)) {
                return false;
            }
            try {
                return requests.outcome.get().join();
            } finally {
                spareThreads.release(taken);
            }
        }
    }
}
