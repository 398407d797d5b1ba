package io.flotilla.schemas.client;

import org.jspecify.annotations.Nullable;

/** Carries one user's requests to a registry. Thread-safe. */
@FunctionalInterface
public interface Transport {
    record Reply(int status, String body) {}

    /**
     * Blocks for a bounded time.
     *
     * @param target the path and the query, percent-encoded
     * @param json the body, or null for none
     * @throws RegistryException if no response arrives
     */
    Reply send(String method, String target, @Nullable String json);
}
