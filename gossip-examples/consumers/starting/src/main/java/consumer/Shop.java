package consumer;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service whose request and job each count the articles. */
@SpringBootApplication
@EnableScheduling
@RestController
public class Shop {

    static final TopicSpec<String, String> ARTICLES = TopicSpec.of("articles", Codec.utf8(), Codec.utf8());
    static final CompletableFuture<Integer> COUNT_OF_FIRST_JOB = new CompletableFuture<>();

    private final Topic<String, String> articles;

    Shop(Topic<String, String> articles) {
        this.articles = articles;
    }

    @Bean
    static TopicSpec<String, String> articles() {
        return ARTICLES;
    }

    @RequestMapping("/count")
    String count() {
        return "" + articles.size();
    }

    @Scheduled(fixedDelay = 3_600_000)
    void job() {
        COUNT_OF_FIRST_JOB.complete(articles.size());
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }
}
