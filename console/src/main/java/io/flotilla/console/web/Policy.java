package io.flotilla.console.web;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Who may use the console, and for what.
 *
 * @param hostNames the names, in lower case, under which browsers may reach it; IP addresses are always allowed
 * @param mechanisms the SASL mechanisms to try at login, in order; empty if there is no login
 * @param https whether the console serves HTTPS
 */
public record Policy(
        Set<String> hostNames, List<String> mechanisms, Duration sessionLifetime, boolean https, boolean readOnly) {
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

    boolean needsLogin() {
        return !mechanisms.isEmpty();
    }

    /** Stops DNS rebinding, by which another site's name comes to point at this console. That attack needs a name. */
    boolean allowsHost(String header) {
        String host = header.toLowerCase(Locale.ROOT).replaceFirst(":\\d{1,5}$", "");
        return hostNames.contains(host) || IP_ADDRESS.matcher(host).matches();
    }
}
