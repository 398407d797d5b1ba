package io.flotilla.log.remote;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A call to an {@link ObjectStore} failed. */
public final class ObjectStoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** Why a call failed. */
    public enum Kind {
        /** The store is unreachable, throttles or timed out. A retry may help. */
        UNAVAILABLE,
        /** The object does not exist. */
        NOT_FOUND,
        /** The object exists, but is unreadable until an operator restores it from an archive. The store itself works. */
        ARCHIVED,
        /** The store refuses the call until an operator acts: wrong credentials, a missing bucket or permission. */
        REFUSED
    }

    private final Kind kind;

    public ObjectStoreException(Kind kind, String message) {
        this(kind, message, null);
    }

    public ObjectStoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether only the requested object is unreadable, and the store itself works. */
    public boolean concernsOneObject() {
        return kind == Kind.NOT_FOUND || kind == Kind.ARCHIVED;
    }

    /** Whether the same call may succeed soon. */
    public boolean isRetriable() {
        return kind == Kind.UNAVAILABLE;
    }
}
