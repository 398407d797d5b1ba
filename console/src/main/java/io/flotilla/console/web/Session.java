package io.flotilla.console.web;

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
    private final ClientSecurity.@Nullable Login login;

    Session(Clients clients, ClientSecurity.@Nullable Login login) {
        this.clients = clients;
        this.login = login;
    }

    String user() {
        return login == null ? "" : login.user();
    }

    Optional<ClientSecurity.Login> login() {
        return Optional.ofNullable(login);
    }

    String csrfToken() {
        return csrfToken;
    }

    synchronized Memory memory(String address) {
        Memory memory = Objects.requireNonNullElseGet(memories.remove(address), Memory::new);
        memories.put(address, memory);
        if (memories.size() > (login == null ? MAX_ADDRESSES_WITHOUT_LOGIN : MAX_ADDRESSES_OF_USER)) {
            memories.remove(memories.keySet().iterator().next());
        }
        return memory;
    }

    Clients.Lease lease(String address) {
        return clients.lease(this, login, address);
    }
}
