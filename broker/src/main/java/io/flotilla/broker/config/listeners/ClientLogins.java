package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells which users can log in on a broker's listeners for clients. Immutable. */
@NullMarked
public final class ClientLogins {
    /** Stands for the mechanism of a listener without SASL. */
    private static final String NO_SASL = "";

    private final List<ListenerSettings> listeners;

    public ClientLogins(Listeners listeners) {
        this.listeners = listeners.all().stream()
                .filter(ListenerConfig::servesClients)
                .map(ListenerConfig::settings)
                .toList();
    }

    /** Whether a listener takes the password of a stored user who has credentials for these mechanisms. */
    public boolean takeStored(Predicate<ScramMechanism> credentials) {
        return any((listener, mechanism) -> mechanism.equals(SaslProperties.PLAIN)
                ? table(listener) == null
                        && Arrays.stream(ScramMechanism.values()).anyMatch(credentials)
                : ScramMechanism.ofName(mechanism).filter(credentials).isPresent());
    }

    /** Whether a listener has users who are not stored in the metadata. */
    public boolean haveUnlistedUsers() {
        return any((listener, mechanism) -> mechanism.equals(SaslProperties.PLAIN)
                ? table(listener) != null
                : ScramMechanism.ofName(mechanism).isEmpty());
    }

    /**
     * Whether a client may get the name without a stored password.
     *
     * @param isStored whether a stored user has the name, which keeps it from tokens unless the names are shared
     */
    public boolean mayGive(String name, boolean isStored) {
        return any((listener, mechanism) -> switch (mechanism) {
            case NO_SASL -> mayGiveWithoutSasl(listener, name);
            case SaslProperties.GSSAPI -> true;
            case SaslProperties.PLAIN -> {
                JaasEntry table = table(listener);
                yield table != null && table.users().containsKey(name);
            }
            case SaslProperties.OAUTHBEARER ->
                "".equals(listener.get(mechanism, SaslProperties.USER_PREFIX))
                        || (!isStored && name.startsWith(SaslProperties.userPrefix(listener)));
            default -> false;
        });
    }

    private static boolean mayGiveWithoutSasl(ListenerSettings listener, String name) {
        TlsProperties.ClientAuth certificates =
                listener.protocol().usesTls() ? listener.clientAuth() : TlsProperties.ClientAuth.NONE;
        if (name.equals(Principal.ANONYMOUS.name())) {
            return certificates != TlsProperties.ClientAuth.REQUIRED;
        }
        // Only a mapping rule turns a distinguished name, such as CN=ann, into a plain one.
        return certificates != TlsProperties.ClientAuth.NONE
                && (name.contains("=")
                        || !listener.get(TlsProperties.PRINCIPAL_MAPPING_RULES).keepsNames());
    }

    private static @Nullable JaasEntry table(ListenerSettings listener) {
        JaasEntry entry = listener.get(SaslProperties.PLAIN, SaslProperties.JAAS_CONFIG);
        return entry != null && entry.isFor(SaslProperties.PLAIN) ? entry : null;
    }

    private boolean any(BiPredicate<ListenerSettings, String> test) {
        return listeners.stream()
                .anyMatch(listener -> listener.protocol().usesSasl()
                        ? listener.get(SaslProperties.MECHANISMS).stream()
                                .anyMatch(mechanism -> test.test(listener, mechanism))
                        : test.test(listener, NO_SASL));
    }
}
