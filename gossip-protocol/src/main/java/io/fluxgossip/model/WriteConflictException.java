package io.fluxgossip.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if the condition of a write does not hold. Nothing was written. */
public final class WriteConflictException extends GossipException {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable Version current;

    /**
     * Creates the exception.
     *
     * @param current version of the value of the key on this node; null if there is none
     */
    public WriteConflictException(String topic, @Nullable Version current) {
        super("the key is not as expected in topic '" + topic + "': "
                + (current == null ? "there is none" : "its last write is " + current) + "; nothing was written");
        this.current = current;
    }

    /** Returns the version of the value of the key on this node; empty if there is none. */
    public Optional<Version> current() {
        return Optional.ofNullable(current);
    }

    /** Returns true: read the key again, and repeat the write. */
    @Override
    public boolean isTransient() {
        return true;
    }
}
