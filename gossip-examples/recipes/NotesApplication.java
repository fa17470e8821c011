// src/main/java/shop/NotesApplication.java
package shop;

import io.fluxgossip.*;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
@EnableScheduling
public class NotesApplication {

    public static void main(String[] args) {
        SpringApplication.run(NotesApplication.class, args);
    }

    @Bean
    TopicSpec<String, String> notes() {
        return TopicSpec.of("notes", Codec.utf8(), Codec.utf8());
    }

    @Bean
    TopicSpec<String, Integer> reports() {
        return TopicSpec.of("reports", Codec.utf8(), Codec.json(Integer.class));
    }
}

@RestController
record NoteController(Topic<String, String> notes, Topic<String, Integer> reports) {

    @PutMapping("/notes/{id}/{text}")
    void put(@PathVariable String id, @PathVariable String text) {
        notes.put(id, text).block(Duration.ofSeconds(5));
    }

    @GetMapping("/notes")
    Map<String, String> list() {
        return new TreeMap<>(notes.snapshot());
    }

    @GetMapping("/reports")
    Object reportOfEachInstance() {
        return reports.snapshot().values();
    }
}

@Component
record Report(GossipNode node, Topic<String, String> notes, Topic<String, Integer> reports) {

    Report {
        node.singleton("report").run(endOfTurn -> endOfTurn).subscribe(); // Keeps the turn until it has to move.
    }

    boolean hasTurn() {
        return node.runningWork().getOrDefault("report", 0) > 0;
    }

    @Scheduled(cron = "* * * * * *") // Each second; "0 0 3 * * *" is each night.
    void count() {
        if (hasTurn()) {
            reports.put(node.id().name(), notes.size(), Put.expiring(Duration.ofSeconds(5))).block();
        }
    }
}
