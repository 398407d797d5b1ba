package io.flotilla.console.web;

import io.flotilla.client.ClientException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a form that only reads. Its page shows a problem under the form, so that the user can correct what was typed.
 * Exactly one of the two components is null.
 */
public record Attempt<T>(@Nullable T result, @Nullable Refusal refusal) {
    /** Runs the form's query. Only a failed login ends the request. */
    public static <T> Attempt<T> of(Supplier<T> query) {
        try {
            return new Attempt<>(query.get(), null);
        } catch (Refusal e) {
            return new Attempt<>(null, e);
        } catch (ClientException e) {
            if (e.isAuthenticationFailure()) {
                throw e;
            }
            return new Attempt<>(null, Refusal.of(e));
        }
    }

    /** Ends the request if what the page is about does not exist. */
    public Attempt<T> requireFound() {
        if (refusal != null && refusal.status() == 404) {
            throw refusal;
        }
        return this;
    }

    public boolean failed() {
        return refusal != null;
    }

    /** Returns the result, which must exist. */
    public T get() {
        return Objects.requireNonNull(result);
    }

    /** Returns why it failed, in a sentence; empty if it did not. */
    public String problem() {
        return refusal == null ? "" : refusal.text();
    }
}
