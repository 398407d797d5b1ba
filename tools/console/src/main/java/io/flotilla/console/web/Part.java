package io.flotilla.console.web;

import io.flotilla.client.ClientException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of a page that may be missing, because a broker is down or the user lacks a right, while the rest still shows.
 *
 * @param found null if it is missing
 * @param problem why it is missing, in a sentence; empty if it is not
 * @param denied whether it is missing for lack of a right
 */
public record Part<T>(@Nullable T found, String problem, boolean denied) {
    /** Loads a part. Only a failed login ends the request. */
    public static <T> Part<T> load(Supplier<T> loader) {
        try {
            return new Part<>(loader.get(), "", false);
        } catch (ClientException e) {
            if (e.isAuthenticationFailure()) {
                throw e;
            }
            return new Part<>(null, Refusal.of(e).text(), e.isDenial());
        }
    }

    public boolean isMissing() {
        return found == null;
    }

    /** Returns the part, which must not be missing. */
    public T get() {
        return Objects.requireNonNull(found, problem);
    }

    public T orElse(T fallback) {
        return found == null ? fallback : found;
    }
}
