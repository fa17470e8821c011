package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that were written against a baseline compile and run with this build. */
@Tag("slow")
class ApiTest {

    private static final String INTERFACE = "public interface Topic { void put(); }";

    @ParameterizedTest
    @MethodSource(Baseline.EACH)
    @NeedsBaselines
    @Tag("api-and-data")
    void thePublicApiIsCompatibleWithEachBaseline(Baseline baseline) throws Exception {
        assertCompatible(baseline, "gossip-api");
        assertCompatible(baseline, "gossip-rsocket");
    }

    private static void assertCompatible(Baseline baseline, String module) throws Exception {
        Path released = baseline.file(module + ".jar");
        Path built = Build.jar(module);
        NavigableSet<String> packages = PublishedJar.publicPackages(released);
        packages.addAll(PublishedJar.publicPackages(built));
        assertThat(packages).hasSizeGreaterThan(3);
        assertThat(ApiComparison.breaks(released, built, packages)).isEmpty();
    }

    @Test
    void anEqualJarHasNoBreaks(@TempDir Path directory) throws Exception {
        assertThat(breaks(directory, INTERFACE, INTERFACE)).isEmpty();
    }

    @Test
    void aDeletedMethodIsNoticed(@TempDir Path directory) throws Exception {
        assertThat(breaks(
                        directory,
                        "public final class Ack { public static Ack all() { return new Ack(); } private Ack() {} }",
                        "public final class Ack { private Ack() {} }"))
                .containsExactly("sample.Ack.all(): METHOD_REMOVED");
    }

    @Test
    void aNewAbstractMethodOfAnInterfaceIsNoticed(@TempDir Path directory) throws Exception {
        assertThat(breaks(directory, INTERFACE, "public interface Topic { void put(); void drop(); }"))
                .containsExactly("sample.Topic.drop(): METHOD_ADDED_TO_INTERFACE");
    }

    @Test
    void aNewDefaultMethodIsNoBreak(@TempDir Path directory) throws Exception {
        assertThat(breaks(directory, INTERFACE, "public interface Topic { void put(); default void drop() {} }"))
                .isEmpty();
    }

    @Test
    void aNewRecordComponentIsNoticed(@TempDir Path directory) throws Exception {
        assertThat(breaks(directory, "public record Held(int by) {}", "public record Held(int by, int of) {}"))
                .containsExactly("sample.Held, a constructor: CONSTRUCTOR_REMOVED");
    }

    @Test
    void aNewConstantOfAnEnumIsNoticed(@TempDir Path directory) throws Exception {
        assertThat(breaks(directory, "public enum Scope { NODE }", "public enum Scope { NODE, CLUSTER }"))
                .containsExactly("sample.Scope: NEW_CASE CLUSTER");
    }

    @Test
    void aNewTypeBelowASealedOneIsNoticed(@TempDir Path directory) throws Exception {
        assertThat(
                        breaks(
                                directory,
                                "public sealed interface Event { record In() implements Event {} }",
                                "public sealed interface Event { record In() implements Event {} record Out() implements Event {} }"))
                .containsExactly("sample.Event: NEW_CASE sample.Event$Out");
    }

    private static List<String> breaks(Path directory, String before, String after) throws Exception {
        Sources sources = new Sources(directory);
        return ApiComparison.breaks(sources.jar("before", before), sources.jar("after", after), List.of("sample"));
    }
}
