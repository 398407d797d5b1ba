package io.flotilla.console.web;

import io.flotilla.client.ClientSecurity;
import org.jspecify.annotations.Nullable;

/** A user who has logged in, or everyone who has not. Thread-safe. */
final class Session {
    private final String csrfToken = Tokens.next();
    private final Memory memory = new Memory();
    private final Clients clients;
    private final ClientSecurity.@Nullable Login login;

    Session(Clients clients, ClientSecurity.@Nullable Login login) {
        this.clients = clients;
        this.login = login;
    }

    String user() {
        return login == null ? "" : login.user();
    }

    String csrfToken() {
        return csrfToken;
    }

    Memory memory() {
        return memory;
    }

    Clients.Lease lease() {
        return clients.lease(this, login);
    }
}
