package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks the modes of the published jars, and the parts of their module descriptors that javac does not check. */
class PublishedJarsTest {

    private final List<Path> libraries = Build.libraryJars();

    private Stream<ModuleDescriptor> descriptors() {
        return libraries.stream().map(PublishedJar::descriptor);
    }

    @Test
    void eachLibraryHasAModuleDescriptor() {
        assertThat(descriptors())
                .noneMatch(ModuleDescriptor::isAutomatic)
                .extracting(ModuleDescriptor::name)
                .contains("io.fluxgossip.protocol", "io.fluxgossip.api", "io.fluxgossip.rsocket");
    }

    /** Maven and Docker copy the mode, and an image usually runs as another user. Only the umask may restrict it. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void eachJarIsReadableForAllWhoCanReadANewFile(@TempDir Path directory) throws IOException {
        Set<PosixFilePermission> usual = Files.getPosixFilePermissions(Files.createFile(directory.resolve("new")));

        for (Path jar :
                Stream.concat(libraries.stream(), Stream.of(Build.COMMAND_LINE)).toList()) {
            assertThat(Files.getPosixFilePermissions(jar)).as("mode of %s", jar).containsAll(usual);
        }
    }

    /** javac rejects an unknown module, also after {@code requires static}, but it sees the optional dependencies. */
    @Test
    void eachRequiredModuleIsAmongTheDependenciesThatAUserGets() {
        Path[] jars =
                Stream.concat(libraries.stream(), Build.dependencies().stream()).toArray(Path[]::new);
        ModuleFinder available = ModuleFinder.compose(ModuleFinder.ofSystem(), ModuleFinder.of(jars));

        Stream<String> required = descriptors()
                .flatMap(module -> module.requires().stream())
                .filter(requires -> !requires.modifiers().contains(Requires.Modifier.STATIC))
                .map(Requires::name);

        assertThat(required)
                .contains("io.netty.common")
                .allMatch(name -> available.find(name).isPresent(), "is on the module path");
    }

    @Test
    void protocolExportsOnlyItsModelToApplications() {
        ModuleDescriptor protocol = PublishedJar.descriptor(Build.jar("gossip-protocol"));

        assertThat(protocol.exports())
                .filteredOn(exported -> !exported.isQualified())
                .extracting(ModuleDescriptor.Exports::source)
                .containsExactly("io.fluxgossip.model");
    }

    /** javac cannot know these modules, since they are compiled later. */
    @Test
    void eachTargetOfAQualifiedExportIsAPublishedModule() {
        Stream<String> targets = descriptors()
                .flatMap(module -> module.exports().stream())
                .flatMap(exported -> exported.targets().stream());

        assertThat(targets)
                .isNotEmpty()
                .isSubsetOf(descriptors().map(ModuleDescriptor::name).toList());
    }
}
