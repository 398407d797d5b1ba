package io.flotilla.log.model;

/** The log directory is fenced. Carries no stack trace: it is an expected outcome. */
public final class LogFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LogFailedException(LogFailure failure) {
        super(failure.message(), failure.cause(), false, false);
    }
}
