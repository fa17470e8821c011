package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The compiler and the tests use the class path, where every public class is accessible. On the module path, a use of a
 * package that is not exported throws {@link IllegalAccessError}.
 */
class ModuleAccessTest {

    /** Matches a class name in a class file, also within a descriptor or a signature. The group is its package. */
    private static final Pattern CLASS = Pattern.compile("(io/fluxgossip(?:/[a-z]\\w*)*)/[A-Z]");

    private static ModuleDescriptor descriptor(Path jar) {
        return ModuleFinder.of(jar).findAll().iterator().next().descriptor();
    }

    /** Returns each class of the jar with each package of gossip-api that it names and that is hidden from it. */
    private static Set<String> hiddenUses(Path jar) throws IOException {
        ModuleDescriptor api = descriptor(Build.jar("gossip-api"));
        String user = descriptor(jar).name();
        Set<String> hidden = new TreeSet<>(api.packages());
        api.exports().stream()
                .filter(exported ->
                        !exported.isQualified() || exported.targets().contains(user))
                .forEach(exported -> hidden.remove(exported.source()));
        Set<String> uses = new TreeSet<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry file : Collections.list(zip.entries())) {
                if (file.getName().endsWith(".class")) {
                    CLASS.matcher(new String(zip.getInputStream(file).readAllBytes(), StandardCharsets.ISO_8859_1))
                            .results()
                            .map(type -> type.group(1).replace('/', '.'))
                            .filter(hidden::contains)
                            .forEach(name -> uses.add(file.getName() + " uses " + name));
                }
            }
        }
        return uses;
    }

    @Test
    void transportUsesOnlyPackagesThatAreExportedToIt() throws IOException {
        assertThat(hiddenUses(Build.jar("gossip-rsocket"))).isEmpty();
    }

    @Test
    void typeInASignatureIsNoticedAlthoughItsPackageIsExportedToAnotherModule(@TempDir Path directory)
            throws IOException {
        Path jar = new Sources(directory)
                .jar("user", "interface User { java.util.List<io.fluxgossip.protocol.store.Replica> all(); }");
        assertThat(hiddenUses(jar)).containsExactly("sample/User.class uses io.fluxgossip.protocol.store");
    }
}
