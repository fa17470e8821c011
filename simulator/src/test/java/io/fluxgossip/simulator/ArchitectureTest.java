package io.fluxgossip.simulator;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The simulator runs the protocol core, without the node around it. */
@AnalyzeClasses(packagesOf = Simulation.class, importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {

    @ArchTest
    static final ArchRule simulatorDependsOnlyOnModelAndProtocol = noClasses()
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages(
                    "io.fluxgossip.model..",
                    "io.fluxgossip.protocol..",
                    "io.fluxgossip.simulation",
                    "io.fluxgossip.simulator",
                    "com.tngtech.archunit..",
                    "java..",
                    "org.jspecify..");
}
