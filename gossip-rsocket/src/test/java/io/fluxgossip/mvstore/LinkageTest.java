package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasReturnType;
import com.tngtech.archunit.core.domain.properties.HasType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the compiled classes against the H2 on the class path, also where no other test executes them. {@code .ci/run
 * h2} repeats this with other versions of H2.
 */
@Tag("slow")
class LinkageTest {

    @Test
    void everyUsedMemberOfH2ExistsWithTheSameType() {
        List<JavaAccess<?>> uses = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.fluxgossip.mvstore").stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(use -> use.getTargetOwner().getPackageName().startsWith("org.h2"))
                        .toList();

        assertThat(uses).isNotEmpty();
        assertThat(uses.stream().filter(use -> !exists(use.getTarget())).map(JavaAccess::getDescription))
                .isEmpty();
    }

    private static boolean exists(AccessTarget target) {
        return target.resolveMember()
                .filter(LinkageTest::isPublic)
                .filter(member -> typeOf(member).getName().equals(typeOf(target).getName()))
                .isPresent();
    }

    private static boolean isPublic(JavaMember member) {
        return member.getModifiers().contains(JavaModifier.PUBLIC);
    }

    /** Returns the result type of a method or constructor, or the type of a field. */
    private static JavaClass typeOf(Object member) {
        return member instanceof HasReturnType code ? code.getRawReturnType() : ((HasType) member).getRawType();
    }
}
