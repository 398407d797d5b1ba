package io.flotilla.console.web;

import io.flotilla.client.ClientException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a form that only reads. Its page shows a problem under the form, so that the user can correct what was typed.
 *
 * @param result null if there is a problem
 * @param problem a sentence; empty if there is a result
 */
public record Attempt<T>(@Nullable T result, String problem) {
    /** Runs the form's query. Only a failed login, or something that does not exist, ends the request. */
    public static <T> Attempt<T> of(Supplier<T> query) {
        Refusal refusal;
        try {
            return new Attempt<>(query.get(), "");
        } catch (Refusal e) {
            refusal = e;
        } catch (ClientException e) {
            if (e.isAuthenticationFailure()) {
                throw e;
            }
            refusal = Refusal.of(e);
        }
        if (refusal.status() == 404) {
            throw refusal;
        }
        return new Attempt<>(null, refusal.text());
    }

    public boolean failed() {
        return result == null;
    }

    /** Returns the result, which must exist. */
    public T get() {
        return Objects.requireNonNull(result, problem);
    }
}
