package io.fluxgossip.compatibility;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The classes of a baseline that later versions may change: all outside its exported packages.
 *
 * @param exported the names of the exported packages
 */
record Internals(Set<String> exported) {

    /** Matches the beginning of a class name of the library. The group is its package. */
    private static final Pattern CLASS = Pattern.compile("(io\\.fluxgossip(?:\\.[a-z]\\w*)*)\\.[A-Z]");

    private static final int MAX_CAUSES = 20;

    static Internals of(Path jar) {
        return new Internals(PublishedJar.publicPackages(jar));
    }

    /** Returns whether the text names an internal class, with dots or with slashes. */
    boolean isNamedIn(String text) {
        return CLASS.matcher(text.replace('/', '.')).results().anyMatch(type -> !exported.contains(type.group(1)));
    }

    /**
     * Returns whether a test has failed because it cannot link with an internal class, or cannot cast to one.
     *
     * @param isTest whether a class name is that of a test. A failed cast in the library is a bug.
     */
    boolean haveCaused(Throwable failure, Predicate<String> isTest) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(cause -> isFailedLink(cause) || isFailedCastIn(isTest, cause))
                .anyMatch(cause -> isNamedIn(String.valueOf(cause.getMessage())));
    }

    /** An initializer that throws is also reported as a {@link LinkageError}, so the kinds are listed. */
    private static boolean isFailedLink(Throwable cause) {
        return cause instanceof IncompatibleClassChangeError || cause instanceof VerifyError;
    }

    private static boolean isFailedCastIn(Predicate<String> isTest, Throwable cause) {
        return cause instanceof ClassCastException
                && Stream.of(cause.getStackTrace()).limit(1).anyMatch(top -> isTest.test(top.getClassName()));
    }
}
