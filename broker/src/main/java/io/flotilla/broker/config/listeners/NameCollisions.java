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

        boolean takesPasswords() {
            return method.equals(SaslProperties.PLAIN) || method.startsWith("SCRAM-");
        }

        boolean hasInTable(String name) {
            JaasEntry table =
                    method.equals(SaslProperties.PLAIN) ? listener.get(method, SaslProperties.JAAS_CONFIG) : null;
            return table != null && table.users().containsKey(name);
        }

        /** Whether this login may give the name without a password. */
        boolean mayGive(String name) {
            return issuer != null
                    ? name.startsWith(SaslProperties.userPrefix(listener))
                    : method.equals(SaslProperties.GSSAPI)
                            || (method.equals("SSL") && listener.clientAuth() != TlsProperties.ClientAuth.NONE);
        }
    }

    /** Returns a sentence for each such listener. Passwords need none, because brokers know those names, and refuse them in tokens. */
    public static List<String> warnings(Listeners listeners) {
        List<Login> logins = logins(listeners).toList();
        return logins.stream()
                .flatMap(login -> logins.stream()
                        .filter(other -> !other.takesPasswords() && login.canImpersonate(other))
                        .limit(1)
                        .map(other -> warning(login, other)))
                .toList();
    }

    /** Whether a name from a listener's issuer may be that of a certificate, of Kerberos or of another issuer. */
    public static boolean mayBelongToAnother(Listeners listeners, ListenerSettings listener, String name) {
        String mechanism = SaslProperties.OAUTHBEARER;
        Login token = new Login(listener, mechanism, listener.get(mechanism, SaslProperties.ISSUER));
        return logins(listeners).anyMatch(other -> token.canImpersonate(other) && other.mayGive(name));
    }

    /** Whether a listener for clients has the user in PLAIN's table of passwords. */
    public static boolean isInPasswordTable(Listeners listeners, String name) {
        return logins(listeners).anyMatch(login -> login.hasInTable(name));
    }

    /** Whether a listener for clients has PLAIN or SCRAM. */
    public static boolean takesPasswords(Listeners listeners) {
        return logins(listeners).anyMatch(Login::takesPasswords);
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
                + ", and equal names have equal rights; of these names, brokers refuse only a super user's in a token. Give the issuer its own "
                + SaslProperties.USER_PREFIX + ", such as sso:, or an empty one if equal names are the same people";
    }
}
