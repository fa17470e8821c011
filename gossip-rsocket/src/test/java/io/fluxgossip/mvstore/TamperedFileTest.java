package io.fluxgossip.mvstore;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Another program changes the file of a running node. */
class TamperedFileTest {

    private static final Duration LIMIT = ofSeconds(30);

    /** What the other program does. */
    enum Tampering {
        DELETED,
        REPLACED_BY_AN_OLDER_COPY,
        OVERWRITTEN_WITH_AN_OLDER_COPY,
        TOUCHED;

        void apply(Path file, Path olderCopy) throws IOException {
            switch (this) {
                case DELETED -> Files.delete(file);
                case REPLACED_BY_AN_OLDER_COPY -> Files.move(olderCopy, file, StandardCopyOption.REPLACE_EXISTING);
                case OVERWRITTEN_WITH_AN_OLDER_COPY -> Files.write(file, Files.readAllBytes(olderCopy));
                case TOUCHED -> Files.setLastModifiedTime(file, FileTime.fromMillis(0));
            }
        }
    }

    private static Topic<String, String> open(GossipNode node, String name) {
        return node.topic(TopicSpec.of(name, Codec.utf8(), Codec.utf8()).durable());
    }

    /** After an idle time, the node checks its file while it leaves. If that is early enough, it writes it again. */
    @ParameterizedTest
    @ValueSource(ints = {0, 150})
    void leaveFailsOrRestoresAFileThatWasOverwrittenAfterTheLastWrite(int idleMillis, @TempDir Path directory)
            throws IOException {
        RSocketGossip shop = RSocketGossip.cluster("shop").name("n1").storage(MvStorage.in(directory));
        GossipNode node = shop.startNow(LIMIT);
        Path file = directory.resolve("n1.mv");
        open(node, "orders").put("first", "v").block(LIMIT);
        Path olderCopy = Files.copy(file, directory.resolve("backup"));
        open(node, "orders").put("second", "v").block(LIMIT);

        Tampering.OVERWRITTEN_WITH_AN_OLDER_COPY.apply(file, olderCopy);
        Mono.delay(Duration.ofMillis(idleMillis)).block(LIMIT);

        Throwable failure = catchThrowable(() -> node.leave().block(LIMIT));

        if (failure != null) {
            assertThat(failure).hasStackTraceContaining("has overwritten the journal");
            return;
        }
        try (GossipNode restarted = shop.startNow(LIMIT)) {
            assertThat(open(restarted, "orders").keys()).containsExactlyInAnyOrder("first", "second");
        }
    }

    @ParameterizedTest
    @EnumSource
    void restartHasTheConfirmedWritesOfAllTopics(Tampering tampering, @TempDir Path directory) throws IOException {
        RSocketGossip shop = RSocketGossip.cluster("shop").name("n1").storage(MvStorage.in(directory));
        Path file = directory.resolve("n1.mv");
        try (GossipNode node = shop.startNow(LIMIT)) {
            Topic<String, String> busy = open(node, "busy");
            Topic<String, String> idle = open(node, "idle");
            busy.put("first", "v").block(LIMIT);
            Path olderCopy = Files.copy(file, directory.resolve("backup"));
            busy.put("second", "v").block(LIMIT);
            idle.put("only", "v").block(LIMIT);

            tampering.apply(file, olderCopy);

            boolean isConfirmed = busy.put("third", "v")
                    .onErrorComplete(StorageException.class)
                    .blockOptional(LIMIT)
                    .isPresent();
            assertThat(isConfirmed).isEqualTo(tampering != Tampering.OVERWRITTEN_WITH_AN_OLDER_COPY);
        }

        try (GossipNode node = shop.startNow(LIMIT)) {
            assertThat(open(node, "busy").keys()).contains("first", "second");
            assertThat(open(node, "idle").keys()).containsExactly("only");
            assertThat(open(node, "busy").containsKey("third") || tampering == Tampering.OVERWRITTEN_WITH_AN_OLDER_COPY)
                    .isTrue();
        }
    }
}
