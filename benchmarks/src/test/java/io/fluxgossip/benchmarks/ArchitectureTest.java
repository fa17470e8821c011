package io.fluxgossip.benchmarks;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that the packages of this module depend only on lower layers. {@link ClassDependenciesTest} checks for cycles
 * of classes across packages.
 */
@AnalyzeClasses(packages = "io.fluxgossip.benchmarks", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {

    private static final String HERE = "io.fluxgossip.benchmarks.";

    /** The packages that measure something, and what they share. */
    private static final List<String> MEASURES = List.of(
            "simulator",
            "caches",
            "clusters",
            "crash",
            "libraries",
            "edge",
            "endurance",
            "events",
            "gossip",
            "jmh",
            "journal",
            "jvm",
            "ledger",
            "processes",
            "released",
            "scale",
            "steps",
            "views");

    private static String[] measuresAnd(String... others) {
        return Stream.concat(MEASURES.stream(), Arrays.stream(others)).toArray(String[]::new);
    }

    /** Returns a rule that a package depends on no packages of this module other than the given ones. */
    private static ArchRule dependsOnlyOn(String name, String... below) {
        String[] allowed = Stream.concat(Stream.of(name), Arrays.stream(below))
                .map(each -> HERE + each)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(HERE + name)
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.fluxgossip.benchmarks..").and(resideOutsideOfPackages(allowed)));
    }

    @ArchTest
    static final ArchRule chartsDependOnNoOtherPackage = dependsOnlyOn("charts");

    @ArchTest
    static final ArchRule jvmDependsOnNoOtherPackage = dependsOnlyOn("jvm");

    @ArchTest
    static final ArchRule edgeDependsOnlyOnJvm = dependsOnlyOn("edge", "jvm");

    @ArchTest
    static final ArchRule librariesDependOnlyOnJvm = dependsOnlyOn("libraries", "jvm");

    @ArchTest
    static final ArchRule eventsDependOnlyOnLibrariesAndJvm = dependsOnlyOn("events", "libraries", "jvm");

    @ArchTest
    static final ArchRule cachesDependOnlyOnLibrariesAndJvm = dependsOnlyOn("caches", "libraries", "jvm");

    @ArchTest
    static final ArchRule stepsDependOnlyOnLibrariesAndJvm = dependsOnlyOn("steps", "libraries", "jvm");

    @ArchTest
    static final ArchRule processesDependOnlyOnLibrariesAndJvm = dependsOnlyOn("processes", "libraries", "jvm");

    @ArchTest
    static final ArchRule clustersDependOnlyOnLibrariesAndJvm = dependsOnlyOn("clusters", "libraries", "jvm");

    @ArchTest
    static final ArchRule gossipDependsOnlyOnLibrariesAndJvm = dependsOnlyOn("gossip", "libraries", "jvm");

    @ArchTest
    static final ArchRule simulatorDependsOnlyOnJvm = dependsOnlyOn("simulator", "jvm");

    @ArchTest
    static final ArchRule jmhDependsOnlyOnJvm = dependsOnlyOn("jmh", "jvm");

    @ArchTest
    static final ArchRule viewsDependOnlyOnLibrariesAndJvm = dependsOnlyOn("views", "libraries", "jvm");

    @ArchTest
    static final ArchRule scaleDependsOnNoOtherPackage = dependsOnlyOn("scale");

    @ArchTest
    static final ArchRule journalDependsOnlyOnJvmAndLibraries = dependsOnlyOn("journal", "jvm", "libraries");

    @ArchTest
    static final ArchRule ledgerDependsOnlyOnJvm = dependsOnlyOn("ledger", "jvm");

    @ArchTest
    static final ArchRule releasedDependsOnlyOnJvm = dependsOnlyOn("released", "jvm");

    @ArchTest
    static final ArchRule enduranceDependsOnlyOnJvm = dependsOnlyOn("endurance", "jvm");

    @ArchTest
    static final ArchRule crashDependsOnlyOnJvm = dependsOnlyOn("crash", "jvm");

    @ArchTest
    static final ArchRule tablesDependOnlyOnMeasurementsAndCharts = dependsOnlyOn("tables", measuresAnd("charts"));

    @ArchTest
    static final ArchRule commandsDependOnlyOnTablesAndMeasurements = dependsOnlyOn("commands", measuresAnd("tables"));

    @ArchTest
    static final ArchRule allClassesResideInListedPackages = classes()
            .should()
            .resideInAnyPackage(Arrays.stream(measuresAnd("commands", "tables", "charts", "jmh.jmh_generated"))
                    .map(each -> HERE + each)
                    .toArray(String[]::new));

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching(HERE + "(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyAdaptersAndViewsDependOnOtherLibraries = noClasses()
            .that()
            .resideOutsideOfPackages(HERE + "libraries", HERE + "views")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.scalecube..", "org.apache.pekko..", "com.hazelcast..", "org.jgroups.."));

    @ArchTest
    static final ArchRule onlyCommandsDependOnPicocli = noClasses()
            .that()
            .resideOutsideOfPackage(HERE + "commands")
            .should()
            .dependOnClassesThat(resideInAnyPackage("picocli.."));
}
