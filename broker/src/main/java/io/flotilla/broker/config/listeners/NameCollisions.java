package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.JaasEntry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds listeners on which an OAuth issuer can give someone the name, and so the rights, of a user who logs in another way. */
@NullMarked
public final class NameCollisions {
    private NameCollisions() {}

    /** One way to get a user name; {@code issuer} is null unless it takes tokens. */
    private record Login(
            ListenerSettings listener,
            String method,
            @Nullable String issuer) {
        /** Null if unset. An empty prefix says that the operator wants shared names. */
        @Nullable
        String prefix() {
            return issuer == null ? null : listener.get(method, SaslProperties.USER_PREFIX);
        }

        boolean canImpersonate(Login other) {
            return issuer != null
                    && !issuer.equals(other.issuer)
                    && !"".equals(prefix())
                    && Objects.requireNonNullElse(other.prefix(), "").startsWith(SaslProperties.userPrefix(listener));
        }

        /** Whether this login may give the name without a stored password. Only a table of passwords can list its names. */
        boolean mayGive(String name) {
            if (method.equals(SaslProperties.PLAIN)) {
                JaasEntry table = listener.get(method, SaslProperties.JAAS_CONFIG);
                return table != null && table.users().containsKey(name);
            }
            return issuer != null
                    ? name.startsWith(SaslProperties.userPrefix(listener))
                    : method.equals(SaslProperties.GSSAPI)
                            || (method.equals("SSL") && listener.clientAuth() != TlsProperties.ClientAuth.NONE);
        }
    }

    /** Returns a sentence for each such listener. */
    public static List<String> warnings(Listeners listeners) {
        List<Login> logins = logins(listeners).toList();
        return logins.stream()
                .flatMap(login ->
                        logins.stream().filter(login::canImpersonate).limit(1).map(other -> warning(login, other)))
                .toList();
    }

    /** Whether a name from a listener's issuer may be that of a user in a table of passwords, of a certificate, of Kerberos or of another issuer. */
    public static boolean mayBelongToAnother(Listeners listeners, ListenerSettings listener, String name) {
        String mechanism = SaslProperties.OAUTHBEARER;
        Login token = new Login(listener, mechanism, listener.get(mechanism, SaslProperties.ISSUER));
        return logins(listeners).anyMatch(other -> token.canImpersonate(other) && other.mayGive(name));
    }

    /** Whether a listener for clients has PLAIN or SCRAM. */
    public static boolean takesPasswords(Listeners listeners) {
        return logins(listeners)
                .anyMatch(login -> login.method().equals(SaslProperties.PLAIN)
                        || login.method().startsWith("SCRAM-"));
    }

    private static Stream<Login> logins(Listeners listeners) {
        return listeners.all().stream()
                .filter(ListenerConfig::servesClients)
                .flatMap(listener -> logins(listener.settings()));
    }

    private static Stream<Login> logins(ListenerSettings listener) {
        if (!listener.protocol().usesSasl()) {
            return Stream.of(new Login(listener, listener.protocol().name(), null));
        }
        return listener.get(SaslProperties.MECHANISMS).stream()
                .map(mechanism -> new Login(
                        listener,
                        mechanism,
                        mechanism.equals(SaslProperties.OAUTHBEARER)
                                ? listener.get(mechanism, SaslProperties.ISSUER)
                                : null));
    }

    private static String warning(Login login, Login other) {
        return "The OAuth issuer's user names on listener " + login.listener().name() + " can collide with those of "
                + other.method() + " on listener " + other.listener().name()
                + ", and equal names have equal rights; only a token with a super user's name is refused. Give the issuer its own "
                + SaslProperties.USER_PREFIX + ", such as sso:, or an empty one if equal names are the same people";
    }
}
