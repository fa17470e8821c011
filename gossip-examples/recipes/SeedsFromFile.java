// src/main/java/shop/SeedsFromFile.java
package shop;

import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.spring.GossipCustomizer;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.*;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Reads one host:port from each line of a file in UTF-8, in which # begins a comment. */
@Configuration
class SeedsFromFile {
    @Bean
    GossipCustomizer seeds() {
        var lookup = Mono.fromCallable(() -> Files.readAllLines(Path.of("/etc/shop.seeds")))
                .onErrorMap(CharacterCodingException.class, bad -> new IOException("shop.seeds is not text in UTF-8"))
                .subscribeOn(Schedulers.boundedElastic()) // The read blocks.
                .timeout(Duration.ofSeconds(5)) // The next lookup waits for the end of this one.
                .map(SeedsFromFile::addresses)
                .filter(addresses -> !addresses.isEmpty()); // A file without addresses counts as a failure.
        return node -> node.seeds(Seeds.lookedUp("shop.seeds", lookup));
    }

    static List<Address> addresses(List<String> lines) {
        var addresses = new ArrayList<Address>();
        for (String line : lines) {
            String address = line.replaceAll("\uFEFF|#.*", "").strip(); // Some editors write a byte order mark.
            try {
                if (!address.isEmpty()) {
                    addresses.add(Address.parse(address));
                }
            } catch (IllegalArgumentException bad) {
                LoggerFactory.getLogger(SeedsFromFile.class).warn("skipping '{}' in shop.seeds: {}", address, bad.getMessage());
            }
        }
        return addresses;
    }
}
