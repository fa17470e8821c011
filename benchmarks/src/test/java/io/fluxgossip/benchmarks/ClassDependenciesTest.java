package io.fluxgossip.benchmarks;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Rules for the classes of all modules on which the benchmarks depend: no dependency cycles across packages, no shared
 * mutable fields.
 */
@ArchTag("slow")
@AnalyzeClasses(
        packages = "io.fluxgossip",
        importOptions = {ImportOption.DoNotIncludeTests.class})
class ClassDependenciesTest {

    private static final int MAX_CYCLE_SIZE = 2;

    private static String topLevel(JavaClass one) {
        return one.getName().replaceAll("\\$.*", "");
    }

    private static boolean isOurs(JavaClass one) {
        return one.getPackageName().startsWith("io.fluxgossip")
                && !one.getPackageName().contains("jmh_generated");
    }

    /** Returns the classes on which each top-level class depends. */
    private static Map<String, Set<String>> dependencies(JavaClasses classes) {
        Map<String, Set<String>> known = new TreeMap<>();
        for (JavaClass one : classes.that(DescribedPredicate.describe("ours", ClassDependenciesTest::isOurs))) {
            Set<String> of = known.computeIfAbsent(topLevel(one), first -> new TreeSet<>());
            for (Dependency dependency : one.getDirectDependenciesFromSelf()) {
                JavaClass other = dependency.getTargetClass().getBaseComponentType();
                if (isOurs(other) && !topLevel(other).equals(topLevel(one))) {
                    of.add(topLevel(other));
                }
            }
        }
        return known;
    }

    private static boolean spansPackages(Set<String> cycle) {
        return cycle.stream()
                        .map(name -> name.substring(0, name.lastIndexOf('.')))
                        .distinct()
                        .count()
                > 1;
    }

    /** Two classes are allowed, since a public type and its implementation may depend on each other. */
    @ArchTest
    static void noCycleAcrossPackagesHasMoreThanTwoClasses(JavaClasses classes) {
        assertThat(new CycleFinder(dependencies(classes)).found())
                .filteredOn(ClassDependenciesTest::spansPackages)
                .allSatisfy(cycle -> assertThat(cycle).hasSizeLessThanOrEqualTo(MAX_CYCLE_SIZE));
    }

    @ArchTest
    static void noMutableFieldIsUsedFromAnotherTopLevelClass(JavaClasses classes) {
        List<String> uses = new ArrayList<>();
        for (JavaClass one : classes.that(DescribedPredicate.describe("ours", ClassDependenciesTest::isOurs))) {
            for (JavaFieldAccess access : one.getFieldAccessesFromSelf()) {
                boolean isMutable = access.getTarget()
                        .resolveMember()
                        .map(field -> !field.getModifiers().contains(JavaModifier.FINAL))
                        .orElse(false);
                JavaClass owner = access.getTargetOwner();
                if (isMutable && isOurs(owner) && !topLevel(owner).equals(topLevel(one))) {
                    uses.add(access.getDescription());
                }
            }
        }
        assertThat(uses).isEmpty();
    }

    @ArchTest
    static void rulesCoverMoreThan300Classes(JavaClasses classes) {
        classes().should().resideInAPackage("io.fluxgossip..").check(classes);
        assertThat(dependencies(classes)).hasSizeGreaterThan(300);
    }

    /** Strongly connected components (Tarjan 1972). */
    private static final class CycleFinder {
        private final Map<String, Set<String>> graph;
        private final Map<String, Integer> number = new HashMap<>();
        private final Map<String, Integer> lowest = new HashMap<>();
        private final Deque<String> path = new ArrayDeque<>();
        private final Set<String> onPath = new HashSet<>();
        private final List<Set<String>> found = new ArrayList<>();

        CycleFinder(Map<String, Set<String>> graph) {
            this.graph = graph;
        }

        /** Returns the components with more than one class. */
        List<Set<String>> found() {
            graph.keySet().stream().filter(one -> !number.containsKey(one)).forEach(this::visit);
            return found.stream().filter(cycle -> cycle.size() > 1).toList();
        }

        private void visit(String one) {
            int mine = number.size();
            number.put(one, mine);
            lowest.put(one, mine);
            path.push(one);
            onPath.add(one);
            for (String other : graph.getOrDefault(one, Set.of())) {
                if (!number.containsKey(other)) {
                    visit(other);
                    lowest.merge(one, lowest.getOrDefault(other, mine), Math::min);
                } else if (onPath.contains(other)) {
                    lowest.merge(one, number.getOrDefault(other, mine), Math::min);
                }
            }
            if (Integer.valueOf(mine).equals(lowest.get(one))) {
                found.add(popUntil(one));
            }
        }

        private Set<String> popUntil(String one) {
            Set<String> cycle = new TreeSet<>();
            String last;
            do {
                last = path.pop();
                onPath.remove(last);
                cycle.add(last);
            } while (!last.equals(one));
            return cycle;
        }
    }
}
