package io.fluxgossip.rsocket;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Checks that the transport depends on messages but not on protocol internals, and exposes no RSocket type. Spring and
 * MVStore are optional, so only one package may depend on each, and only the Spring configuration on that of MVStore.
 */
@AnalyzeClasses(packages = "io.fluxgossip", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {

    @ArchTest
    static final ArchRule transportDoesNotDependOnTheStore = noClasses()
            .that()
            .resideInAPackage("io.fluxgossip.rsocket..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.fluxgossip.protocol.store");

    @ArchTest
    static final ArchRule wireFormatDoesNotDependOnApiRSocketOrReactor = noClasses()
            .that()
            .resideInAPackage("io.fluxgossip.rsocket.wire")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.fluxgossip", "io.fluxgossip.rsocket", "io.rsocket..", "reactor..");

    @ArchTest
    static final ArchRule onlyRSocketGossipCallsBlockingOperators = noClasses()
            .that()
            .resideInAPackage("io.fluxgossip.rsocket..")
            .and()
            .doNotBelongToAnyOf(RSocketGossip.class)
            .should()
            .callMethodWhere(
                    target(owner(resideInAPackage("reactor.core.publisher"))).and(target(nameStartingWith("block"))));

    @ArchTest
    static final ArchRule noRSocketTypeInPublicSignatures = noMethods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .haveSimpleName("RSocketGossip")
            .should()
            .haveRawReturnType(resideInAPackage("io.rsocket.."));

    @ArchTest
    static final ArchRule onlyMvstorePackageDependsOnH2 = noClasses()
            .that()
            .resideOutsideOfPackage("io.fluxgossip.mvstore")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.h2..");

    @ArchTest
    static final ArchRule onlySpringPackageDependsOnMvstorePackage = noClasses()
            .that()
            .resideOutsideOfPackages("io.fluxgossip.mvstore", "io.fluxgossip.spring")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.fluxgossip.mvstore");

    @ArchTest
    static final ArchRule onlySpringPackageDependsOnSpring = noClasses()
            .that()
            .resideOutsideOfPackage("io.fluxgossip.spring..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.springframework..", "io.fluxgossip.spring..");

    @ArchTest
    static final ArchRule springPackageDoesNotDependOnProtocolNettyOrRSocket = noClasses()
            .that()
            .resideInAPackage("io.fluxgossip.spring..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.fluxgossip.protocol..", "io.netty..", "io.rsocket..");
}
