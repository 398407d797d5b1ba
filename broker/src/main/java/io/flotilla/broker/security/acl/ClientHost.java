package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.IpAddress;
import org.jspecify.annotations.Nullable;

/** A client's address during one decision. It is parsed only if an ACL names a host, and then once. Not thread-safe. */
final class ClientHost {
    private final String text;
    private @Nullable IpAddress address;

    ClientHost(String text) {
        this.text = text;
    }

    /** As the connection reports it, with the zone of a link-local address. */
    String text() {
        return text;
    }

    /** Null if the text is no IP address. */
    @Nullable
    IpAddress address() {
        if (address == null) {
            int zone = text.indexOf('%');
            address = IpAddress.parse(zone < 0 ? text : text.substring(0, zone));
        }
        return address;
    }
}
