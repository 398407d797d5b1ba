package io.flotilla.broker.http.server;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Stops DNS rebinding, by which another site's name comes to point at this server. That attack needs a name. */
public final class HostNames {
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

    private HostNames() {}

    /** Whether a Host header has an IP address or one of the names, which are in lower case. */
    public static boolean allows(Set<String> names, String header) {
        String host = header.toLowerCase(Locale.ROOT).replaceFirst(":\\d{1,5}$", "");
        return names.contains(host) || IP_ADDRESS.matcher(host).matches();
    }
}
