package io.flotilla.console.web;

import io.flotilla.broker.http.server.Request;
import io.flotilla.client.connection.ClientSecurity;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A user who has logged in, or everyone who has not. Thread-safe. */
final class Session {
    private static final int MAX_ADDRESSES_OF_USER = 4;
    private static final int MAX_ADDRESSES_WITHOUT_LOGIN = 256;

    private final String csrfToken = Tokens.next();

    /** By the browser's address, on which its rights depend. The least recently used comes first. */
    private final Map<String, Memory> memories = new LinkedHashMap<>();

    private final Clients clients;
    private final Proof proof;

    /** Always names the same user; only a token changes. */
    private volatile Identity identity;

    /** What a session rests on. */
    @FunctionalInterface
    interface Proof {
        /** Returns as whom to act now, or nothing if the session must end. May block. */
        Optional<Identity> identity();

        /** Whether a request with the session's cookie may use the session. */
        default boolean fits(Request request) {
            return true;
        }

        /** Runs at logout. May block. */
        default void end() {}
    }

    /** Creates a session with a password, or the one of nobody. */
    Session(Clients clients, ClientSecurity.@Nullable Login login) {
        this.clients = clients;
        this.identity = login == null ? Identity.ANONYMOUS : Identity.of(login);
        this.proof = () -> Optional.of(identity);
    }

    Session(Clients clients, Identity identity, Proof proof) {
        this.clients = clients;
        this.identity = identity;
        this.proof = proof;
    }

    /** Whether the session still holds, for this request. Renews a token, and so may block. */
    boolean admits(Request request) {
        Optional<Identity> current = proof.fits(request) ? proof.identity() : Optional.empty();
        current.ifPresent(this::actAs);
        return current.isPresent();
    }

    /** Cached values may hold clients with the old token. */
    private synchronized void actAs(Identity current) {
        if (!current.equals(identity)) {
            identity = current;
            memories.values().forEach(Memory::forgetCached);
        }
    }

    void end() {
        proof.end();
    }

    String user() {
        return identity.user();
    }

    Identity identity() {
        return identity;
    }

    String csrfToken() {
        return csrfToken;
    }

    synchronized Memory memory(String address) {
        Memory memory = Objects.requireNonNullElseGet(memories.remove(address), Memory::new);
        memories.put(address, memory);
        if (memories.size() > (user().isEmpty() ? MAX_ADDRESSES_WITHOUT_LOGIN : MAX_ADDRESSES_OF_USER)) {
            memories.remove(memories.keySet().iterator().next());
        }
        return memory;
    }

    Clients.Lease lease(String address) {
        return clients.lease(this, identity, address);
    }
}
