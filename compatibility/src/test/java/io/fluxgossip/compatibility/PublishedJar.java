package io.fluxgossip.compatibility;

import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Reads the module descriptor of a jar. */
final class PublishedJar {

    private PublishedJar() {}

    static ModuleDescriptor descriptor(Path jar) {
        return ModuleFinder.of(jar).findAll().iterator().next().descriptor();
    }

    /** Returns the packages that are for users: those that the jar exports to every module. */
    static NavigableSet<String> publicPackages(Path jar) {
        NavigableSet<String> packages = new TreeSet<>();
        descriptor(jar).exports().stream()
                .filter(exported -> !exported.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .forEach(packages::add);
        return packages;
    }
}
