package io.flotilla.registry.state;

import static java.util.Objects.requireNonNull;

import io.flotilla.broker.env.Futures;
import org.jspecify.annotations.Nullable;

/** A refusal, with the REST API's error code. The message is for the client. Carries no stack trace. */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The first three digits of a code are its HTTP status. */
    public enum Code {
        BAD_REQUEST(400),
        UNAUTHENTICATED(40101),
        FORBIDDEN(40301),
        NO_ROUTE(404),
        SUBJECT_NOT_FOUND(40401),
        VERSION_NOT_FOUND(40402),
        SCHEMA_NOT_FOUND(40403),
        SUBJECT_SOFT_DELETED(40404),
        SUBJECT_NOT_SOFT_DELETED(40405),
        VERSION_SOFT_DELETED(40406),
        VERSION_NOT_SOFT_DELETED(40407),
        CONFIG_NOT_FOUND(40408),
        MODE_NOT_FOUND(40409),
        METHOD_NOT_ALLOWED(405),
        NOT_ACCEPTABLE(406),
        INCOMPATIBLE(409),
        UNSUPPORTED_MEDIA_TYPE(415),
        UNPROCESSABLE(422),
        INVALID_SCHEMA(42201),
        INVALID_VERSION(42202),
        INVALID_COMPATIBILITY(42203),
        INVALID_MODE(42204),
        NOT_PERMITTED(42205),
        REFERENCED(42206),
        INVALID_SUBJECT(42208),
        TOO_LARGE(42209),
        CONTEXT_NOT_EMPTY(42211),
        BUSY(42901),
        STORE_ERROR(50001),
        TIMED_OUT(50002),
        UNAVAILABLE(50301);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }

        public int status() {
            return number < 1000 ? number : number / 100;
        }

        public RegistryException because(String message) {
            return new RegistryException(this, message);
        }
    }

    private final Code code;

    private RegistryException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public Code code() {
        return code;
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }

    /** Returns the refusal with which a future failed; null if it failed otherwise. */
    public static @Nullable RegistryException in(@Nullable Throwable failure) {
        return failure != null && Futures.cause(failure) instanceof RegistryException refusal ? refusal : null;
    }
}
