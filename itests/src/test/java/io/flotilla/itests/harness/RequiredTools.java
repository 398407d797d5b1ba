package io.flotilla.itests.harness;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Turns a failed assumption into a failed test under {@code -Dflotilla.tools.required=true}, which {@code .ci/run} sets.
 * Integration tests use assumptions to skip when a client or tool is missing. JUnit registers this extension for every test of
 * the module.
 */
public final class RequiredTools implements TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
    private static final String PROPERTY = "flotilla.tools.required";

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        throw outcome(context, thrown);
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        throw outcome(context, thrown);
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        throw outcome(context, thrown);
    }

    private static Throwable outcome(ExtensionContext context, Throwable thrown) {
        boolean required = context.getConfigurationParameter(PROPERTY, Boolean::parseBoolean)
                .orElse(false);
        if (required && thrown instanceof TestAbortedException) {
            return new AssertionError(PROPERTY + " forbids skipping this test. " + thrown.getMessage(), thrown);
        }
        return thrown;
    }
}
