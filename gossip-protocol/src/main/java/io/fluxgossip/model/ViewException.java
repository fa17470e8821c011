package io.fluxgossip.model;

import io.fluxgossip.model.internal.Names;

/**
 * A function that was given to a view has thrown, and the message names the operator and the key of the row. Or the
 * stream that a view follows has failed.
 */
public final class ViewException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates one with what the function has thrown as its cause. */
    public ViewException(String operator, Object key, Throwable cause) {
        super(Names.onOneLine("a function of View." + operator + " failed for key '" + key + "': " + cause), cause);
    }

    /** Creates one for the error of the stream that a view follows. */
    public ViewException(Throwable cause) {
        super(Names.onOneLine("the source of a view has failed: " + cause), cause);
    }

    @Override
    public boolean isTransient() {
        return false;
    }
}
