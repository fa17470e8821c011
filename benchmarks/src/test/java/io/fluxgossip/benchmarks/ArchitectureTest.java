package io.fluxgossip.benchmarks;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Checks that the packages of this module depend only on lower layers. {@link ClassDependenciesTest} checks for cycles
 * of classes across packages.
 */
@AnalyzeClasses(packages = "io.fluxgossip.benchmarks", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {

    private static final String HERE = "io.fluxgossip.benchmarks.";

    /** A measurement depends on no other one, and nothing depends on the commands. */
    @ArchTest
    static final ArchRule measurementsShareOnlyTheirTools = slices().matching(HERE + "(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(resideInAPackage(HERE + "commands"), alwaysTrue())
            .ignoreDependency(
                    alwaysTrue(),
                    resideInAnyPackage(HERE + "jvm", HERE + "libraries", HERE + "tables", HERE + "charts"));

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
