package io.flotilla.console.web;

import io.flotilla.client.connection.ClientSecurity;
import org.jspecify.annotations.Nullable;

/**
 * As whom the console's connections act.
 *
 * @param user empty for an anonymous user
 * @param login a password or a token; null for an anonymous user, and for a user who has shown a certificate
 */
public record Identity(String user, ClientSecurity.@Nullable Login login) {
    static final Identity ANONYMOUS = new Identity("", null);

    static Identity of(ClientSecurity.Login login) {
        return new Identity(login.user(), login);
    }

    /** Returns the user for whom the console's broker must vouch, because the console has no credentials of theirs; else null. */
    public @Nullable String vouchedUser() {
        return login == null && !user.isEmpty() ? user : null;
    }
}
