package io.flotilla.iceberg.catalog;

import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.rest.HTTPHeaders;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.auth.AuthManager;
import org.apache.iceberg.rest.auth.AuthProperties;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.auth.DefaultAuthSession;
import org.apache.iceberg.rest.auth.OAuth2Properties;
import org.apache.iceberg.rest.auth.OAuth2Util;

/**
 * Makes the catalog's client, the remote signer and the refresh of vended credentials share one {@link CatalogLogin}. Iceberg's own
 * manager gives up after one failed refresh, and the signer keeps its manager until the JVM exits. Thread-safe.
 */
public final class SharedLoginManager implements AuthManager {
    private static final String LOGIN_ID = "flotilla.login-id";

    /** Static, because Iceberg creates managers by reflection and passes them only strings. */
    private static final Map<String, CatalogLogin> LOGINS = new ConcurrentHashMap<>();

    private static final AtomicLong LAST_ID = new AtomicLong();

    public SharedLoginManager(String unusedName) {}

    /** Changes a client's properties so that it uses the login, if they ask for OAuth with client credentials. */
    static void register(Map<String, String> properties, CatalogLogin login) {
        boolean signs = AuthProperties.AUTH_TYPE_SIGV4.equals(properties.get(AuthProperties.AUTH_TYPE))
                || Boolean.parseBoolean(properties.get("rest.sigv4-enabled"));
        String type = signs ? AuthProperties.SIGV4_DELEGATE_AUTH_TYPE : AuthProperties.AUTH_TYPE;
        if (properties.containsKey(OAuth2Properties.CREDENTIAL)
                && properties
                        .getOrDefault(type, AuthProperties.AUTH_TYPE_OAUTH2)
                        .equalsIgnoreCase(AuthProperties.AUTH_TYPE_OAUTH2)) {
            String id = Long.toString(LAST_ID.incrementAndGet());
            LOGINS.put(id, login);
            properties.put(LOGIN_ID, id);
            properties.put(type, SharedLoginManager.class.getName());
            properties.remove(OAuth2Properties.TOKEN);
        }
    }

    static void unregister(CatalogLogin login) {
        LOGINS.values().remove(login);
    }

    @Override
    public AuthSession catalogSession(RESTClient http, Map<String, String> properties) {
        CatalogLogin login = LOGINS.get(properties.getOrDefault(LOGIN_ID, ""));
        if (login == null) {
            throw new CancellationException("The catalog's client is closed");
        }
        return new Bearer(() -> login.token(http));
    }

    @Override
    public AuthSession tableSession(RESTClient http, Map<String, String> properties) {
        return preferTableToken(properties, catalogSession(http, properties));
    }

    @Override
    public AuthSession tableSession(TableIdentifier table, Map<String, String> properties, AuthSession parent) {
        return preferTableToken(properties, parent);
    }

    /** A token that came with a table needs no renewal, because each job loads its table again. */
    private static AuthSession preferTableToken(Map<String, String> properties, AuthSession otherwise) {
        String token = properties.get(OAuth2Properties.TOKEN);
        return token == null ? otherwise : new Bearer(() -> token);
    }

    @Override
    public void close() {}

    private record Bearer(Supplier<String> token) implements AuthSession {
        @Override
        public HTTPRequest authenticate(HTTPRequest request) {
            return DefaultAuthSession.of(HTTPHeaders.of(OAuth2Util.authHeaders(token.get())))
                    .authenticate(request);
        }

        @Override
        public void close() {}
    }
}
