package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.Event;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.EventKinds;
import io.fluxgossip.model.Version;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.ReflectionHintsPredicates;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

/** Tests the node in contexts that are lazy, stopped and started, disabled, or cached by tests. */
@Tag("slow")
class ContextLifecycleTest {

    @Test
    void topicsAreOpenedAtTheStartDespiteLazyInitialization() {
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.caches=true")
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(
                                context.getBean(GossipNode.class).fingerprints().block(Applications.LIMIT))
                        .containsKeys("flags", "cache-evictions", "services"));
    }

    @Test
    void streamsContinueAfterContextStopAndStart() {
        Applications.shop().run(context -> {
            Topic<String, String> flags = Applications.flags(context);
            Mono<Optional<String>> set =
                    flags.value("k").filter(Optional::isPresent).next();
            CompletableFuture<?> earlier = set.toFuture();
            context.stop();
            context.start();
            CompletableFuture<?> later = set.toFuture();
            flags.put("k", "v").block(Applications.LIMIT);
            assertThat(List.of(earlier, later))
                    .allSatisfy(seen ->
                            assertThat(seen).succeedsWithin(Applications.LIMIT).isEqualTo(Optional.of("v")));
        });
    }

    @Test
    void aNodeThatIsNotEnabledWorksWithoutAPortOrAFile(@TempDir Path directory) {
        Applications.shop()
                .withPropertyValues(
                        "fluxgossip.enabled=false",
                        "fluxgossip.storage=" + directory,
                        "fluxgossip.expected-members=3",
                        "fluxgossip.ssl.bundle=absent")
                .run(context -> {
                    GossipNode node = context.getBean(GossipNode.class);
                    Topic<String, String> durable = node.topic(
                            TopicSpec.of("durable", Codec.utf8(), Codec.utf8()).durable());
                    durable.putIfAbsent("k", "v").block(Applications.LIMIT);
                    assertThat(durable.get("k")).isEqualTo("v");
                    assertThat(node.address().port()).isZero();
                });
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aSecondTestContextWithTheSamePortWorksLocally() {
        Applications.shop().run(first -> {
            ApplicationContextRunner second = Applications.shop()
                    .withPropertyValues(
                            "fluxgossip.bind=" + first.getBean(GossipNode.class).address());
            second.run(outsideOfTests -> assertThat(outsideOfTests).hasFailed());
            second.withBean(TestContexts.MARK, Object.class)
                    .run(cached -> assertThat(
                                    cached.getBean(GossipNode.class).address().port())
                            .isZero());
        });
    }

    @Test
    void cachesAloneStartANode() {
        Applications.bare()
                .withPropertyValues("fluxgossip.caches=true")
                .run(context -> assertThat(context).hasSingleBean(GossipNode.class));
    }

    @Test
    void cachesWithoutTheirLibrariesFailTheStart() {
        ApplicationContextRunner caching = Applications.autoConfigured().withPropertyValues("fluxgossip.caches=true");

        caching.run(context -> assertThat(context).hasNotFailed());
        caching.withClassLoader(new FilteredClassLoader("org.springframework.cache.caffeine"))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("spring-context-support"));
    }

    @Test
    void typesThatAreWrittenAsJsonHaveRuntimeHints() throws ClassNotFoundException {
        RuntimeHints hints = new RuntimeHints();
        AotServices.factories().load(RuntimeHintsRegistrar.class).stream()
                .filter(JsonHints.class::isInstance)
                .forEach(registrar -> registrar.registerHints(hints, null));
        ReflectionHintsPredicates reflection = RuntimeHintsPredicates.reflection();
        assertThat(hints)
                .matches(reflection.onMethodInvocation(Change.Put.class, "value"))
                .matches(reflection.onMethodInvocation(Event.Missed.class, "count"))
                .matches(reflection.onMethodInvocation(Diff.class, "removed"))
                .matches(reflection.onMethodInvocation(Version.class, "origin"))
                .matches(reflection.onType(Class.forName("io.fluxgossip.spring.cloud.Services$Offer")));
        assertThat(EventKinds.MIX_INS.values())
                .allMatch(type -> reflection.onType(type).test(hints));
    }
}
