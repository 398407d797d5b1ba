package io.flotilla.console.oidc;

import io.flotilla.broker.config.read.Secret;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The console's registration at an issuer.
 *
 * @param clientSecret null for a public client
 * @param audience the parameter {@code audience}, which some issuers need; null to send none
 * @param userClaim the claim of an access token from which the listener takes the user's name
 */
public record OidcSettings(
        String issuer,
        String clientId,
        @Nullable Secret clientSecret,
        List<String> scopes,
        @Nullable String audience,
        String userClaim,
        Duration clockSkew) {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    /** Whether secrets may go to this URL: it uses HTTPS, or HTTP within this machine. */
    public static boolean isSafe(String url) {
        try {
            URI uri = new URI(url);
            return uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getFragment() == null
                    && ("https".equals(uri.getScheme())
                            || ("http".equals(uri.getScheme())
                                    && LOOPBACK.matcher(uri.getHost()).matches()));
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
