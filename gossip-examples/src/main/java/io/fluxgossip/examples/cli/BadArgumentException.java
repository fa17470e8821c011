package io.fluxgossip.examples.cli;

import java.util.function.Supplier;

/** Arguments that are invalid or contradict each other. Exit status 2. */
final class BadArgumentException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    BadArgumentException(String message) {
        super(message);
    }

    /** Builds a value from arguments, and reports an {@link IllegalArgumentException} as a bad argument. */
    static <T> T check(Supplier<T> factory) {
        try {
            return factory.get();
        } catch (IllegalArgumentException wrong) {
            throw new BadArgumentException(String.valueOf(wrong.getMessage()));
        }
    }
}
