package io.fluxgossip.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.fluxgossip.node.NodeStart;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.confirmation.Quorum;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Checks the layering: packages depend only on lower layers, and the core uses no clock, thread or randomness. */
@AnalyzeClasses(packages = "io.fluxgossip", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {

    /**
     * The packages on which each core package may depend, in addition to itself and the JDK. Lower layers are listed
     * first.
     */
    private static final Map<String, List<String>> ALLOWED_DEPENDENCIES = Map.ofEntries(
            entry("model", List.of()),
            entry("protocol.message", List.of("model")),
            entry("protocol.context", List.of("model", "message")),
            entry("protocol.table", List.of("model", "message", "context")),
            entry("protocol.store", List.of("model", "message", "context", "table")),
            entry("protocol.merge", List.of("model", "context", "table", "store")),
            entry("protocol.sketch", List.of("model", "message", "context", "store")),
            entry("protocol.membership", List.of("model", "message", "context")),
            entry("protocol.event", List.of("model", "message", "context", "store", "membership")),
            entry("protocol.topic", List.of("model", "message", "context", "table", "store", "membership", "event")),
            entry("protocol.link", List.of("model", "message", "context", "store", "membership")),
            entry(
                    "protocol.confirmation",
                    List.of("model", "message", "context", "store", "membership", "topic", "link")),
            entry(
                    "protocol.broadcast",
                    List.of("model", "message", "context", "store", "membership", "topic", "link", "confirmation")),
            entry(
                    "protocol.exchange",
                    List.of(
                            "model",
                            "message",
                            "context",
                            "table",
                            "store",
                            "sketch",
                            "membership",
                            "topic",
                            "link",
                            "broadcast",
                            "confirmation")),
            entry(
                    "protocol",
                    List.of(
                            "model",
                            "message",
                            "context",
                            "store",
                            "sketch",
                            "membership",
                            "event",
                            "topic",
                            "link",
                            "broadcast",
                            "confirmation",
                            "exchange")));

    private static String fullName(String shortName) {
        if (shortName.equals("model")) {
            return "io.fluxgossip.model..";
        }
        String inCore = shortName.startsWith("protocol") ? "" : "protocol.";
        return "io.fluxgossip." + inCore + shortName;
    }

    @ArchTest
    static void corePackagesDependOnlyOnLowerLayers(JavaClasses classes) {
        ALLOWED_DEPENDENCIES.forEach((name, known) -> {
            String[] allowed = Stream.concat(Stream.of(name), known.stream())
                    .map(ArchitectureTest::fullName)
                    .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(fullName(name))
                    .should()
                    .dependOnClassesThat(resideInAPackage("io.fluxgossip..").and(resideOutsideOfPackages(allowed)))
                    .check(classes);
        });
    }

    /** The packages that implement the public types. They and the root package depend on each other. */
    private static final String[] IMPLEMENTATIONS = {
        "io.fluxgossip.internal", "io.fluxgossip.codec", "io.fluxgossip.node"
    };

    @ArchTest
    static final ArchRule onlyTheStartOfANodeLeadsFromTheApiToTheNode = noClasses()
            .that()
            .resideInAnyPackage("io.fluxgossip", "io.fluxgossip.internal", "io.fluxgossip.codec")
            .should()
            .dependOnClassesThat(resideInAPackage("io.fluxgossip.node..")
                    .and(DescribedPredicate.not(JavaClass.Predicates.belongToAnyOf(NodeStart.class))));

    /** The pattern begins at {@code io}, since {@code io.fluxgossip.(**)} does not match the root package. */
    @ArchTest
    static final ArchRule onlyTheRootPackageAndItsImplementationsFormCycles = slices().matching("io.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideInAPackage("io.fluxgossip"), resideInAnyPackage(IMPLEMENTATIONS))
            .ignoreDependency(
                    resideInAPackage("io.fluxgossip.model"), resideInAPackage("io.fluxgossip.model.internal"));

    @ArchTest
    static final ArchRule nodeUsesOnlyTheGoalsOfConfirmations = noClasses()
            .that()
            .resideOutsideOfPackages("io.fluxgossip.protocol..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.fluxgossip.protocol.confirmation")
                    .and(DescribedPredicate.not(JavaClass.Predicates.belongToAnyOf(Goal.class, Quorum.class))));

    @ArchTest
    static final ArchRule simulationDependsOnlyOnModelAndProtocol = noClasses()
            .that()
            .resideInAPackage("io.fluxgossip.simulation")
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages(
                    "io.fluxgossip.model..",
                    "io.fluxgossip.protocol..",
                    "io.fluxgossip.simulation",
                    "java..",
                    "org.jspecify..");

    @ArchTest
    static final ArchRule transportAndStorageDependOnlyOnModelAndMessages = noClasses()
            .that()
            .resideInAnyPackage("io.fluxgossip.transport..", "io.fluxgossip.storage")
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages(
                    "io.fluxgossip.model..",
                    "io.fluxgossip.protocol.message",
                    "io.fluxgossip.transport..",
                    "io.fluxgossip.storage",
                    "java..",
                    "org.jspecify..",
                    "reactor.core.publisher..");

    @ArchTest
    static final ArchRule apiAndNodeDoNotDependOnSimulationOrTesting = noClasses()
            .that()
            .resideInAnyPackage("io.fluxgossip", "io.fluxgossip.node..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.fluxgossip.simulation", "io.fluxgossip.testing");

    @ArchTest
    static final ArchRule apiPackageHasOnlyPublicTypes = classes()
            .that()
            .resideInAPackage("io.fluxgossip")
            .and()
            .areTopLevelClasses()
            .and()
            .doNotHaveSimpleName("package-info")
            .should()
            .bePublic();

    @ArchTest
    static final ArchRule modelAndProtocolUseNoClockThreadOrRandomness = noClasses()
            .that()
            .resideInAnyPackage("io.fluxgossip.model..", "io.fluxgossip.protocol..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(
                    Clock.class,
                    Instant.class,
                    Thread.class,
                    Executor.class,
                    Random.class,
                    SplittableRandom.class,
                    ThreadLocalRandom.class);

    @ArchTest
    static final ArchRule noClassCallsBlockingOperators =
            noClasses().should().callMethodWhere(BlockingCalls.PREDICATE).because("no thread here is ours to block");
}
