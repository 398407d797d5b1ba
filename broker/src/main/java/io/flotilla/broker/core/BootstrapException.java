package io.flotilla.broker.core;

import org.jspecify.annotations.NullMarked;

/** A broker can neither find nor create the cluster metadata. The message tells an operator what to do. */
@NullMarked
public final class BootstrapException extends Exception {
    private static final long serialVersionUID = 1L;

    BootstrapException(String message) {
        super(message, null, false, false);
    }
}
