package io.fluxgossip.shop;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;

/** Starts an instance of the shop, and declares the topics that all instances share. */
@SpringBootApplication
@EnableCaching
public class ShopApplication {

    public static void main(String[] args) {
        SpringApplication.run(ShopApplication.class, args);
    }

    /** The feature flags of the shop, by name. */
    @Bean
    TopicSpec<String, Boolean> flags() {
        return TopicSpec.of("flags", Codec.utf8(), Codec.json(Boolean.class));
    }

    /** Visitors, each with the name of the instance that its browser talks to. */
    @Bean
    TopicSpec<String, String> visitors() {
        return TopicSpec.of("visitors", Codec.utf8(), Codec.utf8());
    }

    /** The rating of each article, in stars. */
    @Bean
    TopicSpec<String, Integer> ratings() {
        return TopicSpec.of("ratings", Codec.utf8(), Codec.json(Integer.class));
    }

    /** The names of the articles, by their ids. */
    @Bean
    TopicSpec<String, String> articles() {
        return TopicSpec.of("articles", Codec.utf8(), Codec.utf8());
    }

    /** The imports that are complete, each with the instance that has made it. */
    @Bean
    TopicSpec<String, String> imports() {
        return TopicSpec.of("imports", Codec.utf8(), Codec.utf8());
    }
}
