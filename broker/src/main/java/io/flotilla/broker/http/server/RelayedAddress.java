package io.flotilla.broker.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets the console pass a browser's IP address, and the user whom its certificate names, to another HTTP server of the same process, so that ACLs by host and the audit log see
 * it. The header carries a secret that only this process knows, so no client can claim an address. Thread-safe.
 */
public final class RelayedAddress {
    public static final String HEADER = "flotilla-relayed-address";
    public static final String USER_HEADER = "flotilla-relayed-user";

    private static final String SECRET = secret();

    private RelayedAddress() {}

    /** Returns the header's value. Send it only to this process. */
    public static String vouchFor(String address) {
        return SECRET + " " + address;
    }

    /** Returns the value of {@link #USER_HEADER}. Send it only to this process. */
    public static String vouchForUser(String user) {
        return vouchFor(URLEncoder.encode(user, UTF_8));
    }

    /** Returns the user for whom this process vouches in a request, if any. */
    public static Optional<String> userOf(Request request) {
        String user = of(request.header(USER_HEADER), "");
        return user.isEmpty() ? Optional.empty() : Optional.of(URLDecoder.decode(user, UTF_8));
    }

    /** Returns the address that the header vouches for, else the connection's. */
    static String of(@Nullable String header, String connection) {
        String[] parts = Objects.requireNonNullElse(header, "").split(" ", 2);
        return parts.length == 2 && MessageDigest.isEqual(parts[0].getBytes(UTF_8), SECRET.getBytes(UTF_8))
                ? parts[1]
                : connection;
    }

    private static String secret() {
        byte[] bytes = new byte[20];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
