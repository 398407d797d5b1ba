package io.flotilla.broker.http.server;

import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request that has arrived whole. Immutable.
 *
 * @param target the path and query, still percent-encoded
 * @param headers by name in lower case
 * @param remoteHost the address of the client, without its port
 * @param certificate what the client presented in the TLS handshake, if anything
 */
public record Request(
        String method,
        String target,
        Map<String, String> headers,
        String body,
        String remoteHost,
        @Nullable X509Certificate certificate) {
    /** Returns a header by its name in lower case; empty if it is missing. */
    public String header(String name) {
        return headers.getOrDefault(name, "");
    }

    /** Returns the path, still percent-encoded. */
    public String path() {
        return target.split("\\?", 2)[0];
    }

    /** Returns what follows the question mark, still percent-encoded. */
    public String query() {
        int mark = target.indexOf('?');
        return mark < 0 ? "" : target.substring(mark + 1);
    }

    /** Returns the value of a cookie; empty if it is missing. */
    public String cookie(String name) {
        return Stream.of(header("cookie").split(";", -1))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(name + "="))
                .map(cookie -> cookie.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Leaves out the body and the headers, which may hold secrets. */
    @Override
    public String toString() {
        return method + " " + path();
    }
}
