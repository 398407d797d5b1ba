package io.flotilla.broker.oauth;

import io.flotilla.broker.net.tls.ClientKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The OAuth properties of a client's file. A wrong one causes an {@link IllegalArgumentException} that quotes no secret. */
public final class OAuthProperties {
    public static final String ISSUER = "oidc.issuer.url";

    public static final String OIDC = "oidc.";
    public static final String OIDC_ID = "oidc.client.id";
    public static final String OIDC_SECRET = "oidc.client.secret";
    public static final String OIDC_SCOPES = "oidc.scopes";
    public static final String OIDC_AUDIENCE = "oidc.audience";
    public static final String OIDC_USE_ID_TOKEN = "oidc.use.id.token";

    public static final String ENDPOINT = "sasl.oauthbearer.token.endpoint.url";
    static final String ID = "sasl.oauthbearer.client.credentials.client.id";
    static final String SECRET = "sasl.oauthbearer.client.credentials.client.secret";
    static final String SCOPE = "sasl.oauthbearer.scope";
    static final String URLENCODE = "sasl.oauthbearer.header.urlencode";
    static final String HANDLER = "sasl.login.callback.handler.class";
    static final String RETRIEVER = "sasl.oauthbearer.jwt.retriever.class";

    /** All that a login reads, except {@code oidc.ssl.*}. */
    public static final Set<String> NAMES = Set.of(
            ISSUER,
            OIDC_ID,
            OIDC_SECRET,
            OIDC_SCOPES,
            OIDC_AUDIENCE,
            OIDC_USE_ID_TOKEN,
            ENDPOINT,
            ID,
            SECRET,
            SCOPE,
            URLENCODE,
            HANDLER,
            RETRIEVER);

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Map<String, String> values;

    public OAuthProperties(Map<String, String> values) {
        this.values = values;
    }

    /** Whether this is one of the {@link #NAMES}, and no secret. */
    public static boolean isPublic(String name) {
        return NAMES.contains(name) && !name.equals(SECRET) && !name.equals(OIDC_SECRET);
    }

    /** Returns a value; empty if it is unset. */
    public String get(String name) {
        return values.getOrDefault(name, "");
    }

    public boolean isTrue(String name) {
        require(get(name).matches("(?i)(true|false)?"), name + " must be true or false");
        return Boolean.parseBoolean(get(name));
    }

    /** Returns connections to the issuer that use the {@code ssl.*} properties behind a prefix. */
    public IssuerHttp http(String prefix, Consumer<String> warnings) {
        Map<String, String> ssl = ClientKeys.PROPERTIES.stream()
                .filter(name -> !get(prefix + name).isEmpty())
                .collect(Collectors.toMap(name -> name, name -> get(prefix + name)));
        try {
            return new IssuerHttp(
                    ssl.isEmpty() ? null : ClientKeys.load(ssl, warnings).context(), TIMEOUT);
        } catch (IOException e) {
            throw new IllegalArgumentException("TLS to the issuer: " + e.getMessage(), e);
        }
    }

    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
