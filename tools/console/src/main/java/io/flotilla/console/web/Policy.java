package io.flotilla.console.web;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.http.server.HostNames;
import io.flotilla.broker.http.server.Request;
import io.flotilla.console.oidc.OidcSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who may use the console, and for what.
 *
 * @param hostNames the names, in lower case, under which browsers may reach it; IP addresses are always allowed
 * @param mechanisms the SASL mechanisms to try with a password, in order; empty if passwords cannot log in
 * @param https whether the console serves HTTPS
 * @param externalUrl the scheme, host and port under which browsers see the console behind a proxy; null if they reach it directly
 * @param singleSignOn null if it is off
 * @param certificates the listener whose rules name the users of client certificates; null if those cannot log in
 */
public record Policy(
        Set<String> hostNames,
        List<String> mechanisms,
        Duration sessionLifetime,
        boolean https,
        boolean readOnly,
        @Nullable String externalUrl,
        @Nullable OidcSettings singleSignOn,
        @Nullable ListenerSettings certificates) {
    public boolean needsLogin() {
        return !mechanisms.isEmpty() || singleSignOn != null || certificates != null;
    }

    /** Returns the start of the console's URLs, as the browser sees them. */
    String origin(Request request) {
        return externalUrl != null ? externalUrl : (https ? "https://" : "http://") + request.header("host");
    }

    boolean browsersUseHttps() {
        return externalUrl != null ? externalUrl.startsWith("https:") : https;
    }

    /** Returns the value of a Set-Cookie header. */
    String cookie(String name, String token) {
        return name + "=" + token + "; Path=/; HttpOnly; SameSite=Lax" + (browsersUseHttps() ? "; Secure" : "");
    }

    boolean allowsHost(String header) {
        return HostNames.allows(hostNames, header);
    }
}
