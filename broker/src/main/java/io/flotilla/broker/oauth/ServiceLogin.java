package io.flotilla.broker.oauth;

import static io.flotilla.broker.oauth.OAuthProperties.ENDPOINT;
import static io.flotilla.broker.oauth.OAuthProperties.HANDLER;
import static io.flotilla.broker.oauth.OAuthProperties.ID;
import static io.flotilla.broker.oauth.OAuthProperties.ISSUER;
import static io.flotilla.broker.oauth.OAuthProperties.RETRIEVER;
import static io.flotilla.broker.oauth.OAuthProperties.SCOPE;
import static io.flotilla.broker.oauth.OAuthProperties.SECRET;
import static io.flotilla.broker.oauth.OAuthProperties.URLENCODE;
import static io.flotilla.broker.oauth.OAuthProperties.require;

import io.flotilla.broker.oauth.OAuthClient.SecretIn;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Gets tokens as Kafka's Java client does: with client credentials, or from a file. They stay in memory. */
public final class ServiceLogin {
    private static final InstantSource CLOCK = InstantSource.system();

    /** Kafka's own classes whose work this class does. */
    private static final Pattern KNOWN_CLASSES =
            Pattern.compile("org\\.apache\\.kafka\\.common\\.security\\.oauthbearer\\."
                    + "((secured\\.)?OAuthBearerLoginCallbackHandler|(Default|ClientCredentials|File)JwtRetriever)");

    private final OAuthProperties properties;
    private final OAuthProperties jaas;
    private final Consumer<String> warnings;

    public ServiceLogin(Map<String, String> properties, Map<String, String> jaasOptions, Consumer<String> warnings) {
        this.properties = new OAuthProperties(properties);
        this.jaas = new OAuthProperties(jaasOptions);
        this.warnings = warnings;
    }

    /** Asks for no token yet. Throws {@link IllegalArgumentException} for a wrong property. */
    public RenewingToken tokens() {
        for (String name : List.of(HANDLER, RETRIEVER)) {
            require(
                    properties.get(name).isEmpty()
                            || KNOWN_CLASSES.matcher(properties.get(name)).matches(),
                    name + ": Flotilla loads no classes; it supports client credentials and token files");
        }
        URI url = endpoint();
        return new RenewingToken(
                null, url.getScheme().equals("file") ? fromFile(url) : fromIssuer(url.toString()), CLOCK);
    }

    private URI endpoint() {
        String text = properties.get(ENDPOINT);
        require(!text.isEmpty(), "OAUTHBEARER needs " + ENDPOINT + " for a service, or " + ISSUER + " for a person");
        String allowed = ENDPOINT + " must be an https, http or file URL without a user name or password";
        try {
            URI url = new URI(text);
            require(
                    text.startsWith("file:")
                            || (text.matches("https?:.*") && url.getHost() != null && url.getUserInfo() == null),
                    allowed);
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(allowed, e);
        }
    }

    /** Another program renews the file, so each login reads it again. */
    private static Supplier<BearerToken> fromFile(URI url) {
        Path file = url.isOpaque() ? Path.of(url.getSchemeSpecificPart()) : Path.of(url);
        return () -> {
            try {
                return new BearerToken(Files.readString(file).strip(), Instant.MIN, Instant.MIN);
            } catch (IOException e) {
                throw OAuthException.refused("The token file " + file + " does not exist or is not readable.");
            }
        };
    }

    private Supplier<BearerToken> fromIssuer(String url) {
        String id = setting(ID, "clientId");
        String secret = setting(SECRET, "clientSecret");
        require(
                !id.isEmpty() && !secret.isEmpty(),
                "set " + ID + " and " + SECRET + ", or clientId and clientSecret in sasl.jaas.config");
        if (!IssuerHttp.isSafe(url)) {
            warnings.accept(ENDPOINT + " exposes the client's secret to the network; use https");
        }
        SecretIn secretIn = properties.isTrue(URLENCODE) ? SecretIn.HEADER : SecretIn.UNENCODED_HEADER;
        OAuthClient client = new OAuthClient(
                jaas.http("", warnings), id, secret, () -> secretIn, new OAuthClient.PropertyNames(ID, SECRET, SCOPE));
        Map<String, String> form = Map.of("grant_type", "client_credentials", "scope", setting(SCOPE, "scope"));
        return () -> BearerToken.of(client.request(url, form), BearerToken.ACCESS, CLOCK.instant());
    }

    /** As in Kafka, a property wins over the older JAAS option. */
    private String setting(String property, String option) {
        return properties.get(property).isEmpty() ? jaas.get(option) : properties.get(property);
    }
}
