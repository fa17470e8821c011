package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.spring.Applications;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/** Checks that plain, reactive and synchronized methods are cached with {@code fluxgossip.caches}. */
@Tag("slow")
public class ReactiveCachesTest {

    /** An application with cached methods. */
    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    public static class Shop {
        @Bean
        Prices prices() {
            return new Prices();
        }
    }

    /** Each call that is not cached gives another price. */
    public static class Prices {
        private final AtomicInteger calls = new AtomicInteger();

        @Cacheable("reactive")
        public Mono<Integer> later(String id) {
            return Mono.fromSupplier(calls::incrementAndGet);
        }

        @Cacheable("plain")
        public int now(String id) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "once", sync = true)
        public String thread(String id) {
            return Thread.currentThread().getName();
        }
    }

    @Test
    void reactiveMethodsAreCachedToo() {
        Applications.autoConfigured()
                .withUserConfiguration(Shop.class)
                .withPropertyValues("fluxgossip.caches=true")
                .run(context -> {
                    Prices prices = context.getBean(Prices.class);
                    assertThat(prices.now("tea")).isEqualTo(prices.now("tea"));
                    assertThat(prices.later("tea").block(Applications.LIMIT))
                            .isEqualTo(prices.later("tea").block(Applications.LIMIT));
                    assertThat(prices.thread("tea"))
                            .as("the caller loads")
                            .isEqualTo(Thread.currentThread().getName());
                });
    }
}
