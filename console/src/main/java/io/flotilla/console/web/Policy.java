package io.flotilla.console.web;

import io.flotilla.broker.http.server.HostNames;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Who may use the console, and for what.
 *
 * @param hostNames the names, in lower case, under which browsers may reach it; IP addresses are always allowed
 * @param mechanisms the SASL mechanisms to try at login, in order; empty if there is no login
 * @param https whether the console serves HTTPS
 */
public record Policy(
        Set<String> hostNames, List<String> mechanisms, Duration sessionLifetime, boolean https, boolean readOnly) {
    boolean needsLogin() {
        return !mechanisms.isEmpty();
    }

    boolean allowsHost(String header) {
        return HostNames.allows(hostNames, header);
    }
}
