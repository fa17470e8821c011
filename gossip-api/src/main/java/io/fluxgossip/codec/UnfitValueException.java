package io.fluxgossip.codec;

import org.jspecify.annotations.Nullable;

/** A value would not be read back as it is. The message names classes and properties, and never content. */
final class UnfitValueException extends IllegalArgumentException {

    private static final long serialVersionUID = 1;

    UnfitValueException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
