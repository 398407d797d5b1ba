package io.flotilla.console.oidc;

import io.flotilla.broker.config.read.Secret;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The console's registration at an issuer.
 *
 * @param clientSecret null for a public client
 * @param audience the parameter {@code audience}, which some issuers need; null to send none
 * @param usesIdToken whether brokers get the ID token instead of the access token
 * @param userClaim the claim of that token from which the listener takes the user's name
 * @param userPrefix what the listener puts before that name
 */
public record OidcSettings(
        String issuer,
        String clientId,
        @Nullable Secret clientSecret,
        List<String> scopes,
        @Nullable String audience,
        boolean usesIdToken,
        String userClaim,
        String userPrefix,
        Duration clockSkew) {}
