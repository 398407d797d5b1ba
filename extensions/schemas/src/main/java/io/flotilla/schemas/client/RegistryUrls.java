package io.flotilla.schemas.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of one registry, as in a serializer's {@code schema.registry.url}.
 *
 * @param bases without credentials and without a final slash
 * @param authorization the header for the {@code USER:PASSWORD@} that a URL had, or null
 */
public record RegistryUrls(List<String> bases, @Nullable String authorization) {
    /** Reads HTTP or HTTPS URLs that commas separate, or throws an {@link IllegalArgumentException} that quotes none. */
    public static RegistryUrls parse(String text) {
        List<String> bases = new ArrayList<>();
        String authorization = null;
        for (String one : text.split(",", -1)) {
            URI uri = uri(one.strip());
            // URI finds no host in a name with an underscore, and the JDK's client refuses those too.
            if (uri == null
                    || uri.getHost() == null
                    || uri.getPort() > 65_535
                    || uri.getRawQuery() != null
                    || !String.valueOf(uri.getScheme()).matches("(?i)https?")) {
                throw new IllegalArgumentException("expected a URL such as http://HOST:8081 or https://HOST,"
                        + " without a query and without an underscore in the host");
            }
            if (uri.getUserInfo() != null) {
                authorization = basic(uri.getUserInfo());
            }
            bases.add(uri.getScheme().toLowerCase(Locale.ROOT) + "://" + uri.getHost()
                    + (uri.getPort() < 0 ? "" : ":" + uri.getPort())
                    + uri.getRawPath().replaceAll("/+$", ""));
        }
        return new RegistryUrls(List.copyOf(bases), authorization);
    }

    private static @Nullable URI uri(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** Returns the Authorization header for {@code USER:PASSWORD}. */
    public static String basic(String userInfo) {
        return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
    }

    /** Returns the Authorization header for a token, or throws an {@link IllegalArgumentException} that does not quote it. */
    public static String bearer(String token) {
        if (!token.matches("[!-~]+")) {
            throw new IllegalArgumentException("a token must be printable ASCII without spaces");
        }
        return "Bearer " + token;
    }

    @Override
    public String toString() {
        return String.join(",", bases);
    }
}
