package io.fluxgossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/lifecycle.md says of every call and every state what it means. */
class LifecyclePageTest {

    @Test
    void thePageNamesEveryCallAndEveryState() throws IOException {
        String page = Files.readString(Path.of("../docs/lifecycle.md"));
        Stream<String> calls = Stream.of(GossipNode.class, Topic.class)
                .flatMap(type -> Arrays.stream(type.getMethods()))
                .map(Method::getName)
                .filter(name -> !name.equals("isDisposed"));
        Stream<String> states = Arrays.stream(Health.State.values()).map(Health.State::name);
        assertThat(Stream.concat(calls, states).distinct())
                .allSatisfy(name -> assertThat(page).containsPattern("`[^`]*\\b" + name + "\\b[^`]*`"));
    }
}
