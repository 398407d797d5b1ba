package io.flotilla.broker.authn;

import static io.flotilla.broker.config.listeners.SaslProperties.GSSAPI;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.config.read.JaasFile;
import io.flotilla.broker.config.read.KerberosRules;
import io.flotilla.wire.sasl.KerberosConf;
import io.flotilla.wire.sasl.KerberosException;
import io.flotilla.wire.sasl.KerberosKeytab;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.Subject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener's Kerberos identity. Its keytab decrypts the clients' tickets, so the broker has no ticket of its own and never calls the
 * KDC. Immutable; methods may read the keytab.
 *
 * @param localRealm the realm that the rule DEFAULT accepts
 */
record KerberosService(KerberosKeytab keytab, KerberosRules rules, String localRealm) {
    private static final Logger LOG = LoggerFactory.getLogger(KerberosService.class);
    private static final String SECTION = "KafkaServer";

    /**
     * Reads the listener's JAAS entry and checks its keytab. Without an entry, a listener that has other mechanisms goes on without
     * Kerberos, since Kafka's files list GSSAPI by default.
     *
     * @throws ConfigException if the listener cannot accept a ticket
     */
    static Optional<KerberosService> of(ListenerSettings listener) {
        try {
            Optional<Map<String, String>> options = options(listener);
            if (options.isPresent()) {
                return Optional.of(of(listener, options.get()));
            }
            String missing = "there is no Krb5LoginModule entry in "
                    + ListenerSettings.PREFIX + lowerCaseName(listener) + ".gssapi." + SaslProperties.JAAS_CONFIG
                    + ", nor in the section " + SECTION + " of "
                    + JaasFile.name().orElse("a file that -D" + JaasFile.PROPERTY + " names");
            if (listener.get(SaslProperties.MECHANISMS).stream().allMatch(GSSAPI::equals)) {
                throw new IllegalArgumentException(missing);
            }
            LOG.warn("Listener {} does not offer GSSAPI: {}", listener.name(), missing);
            return Optional.empty();
        } catch (KerberosException | IllegalArgumentException e) {
            throw new ConfigException(
                    List.of("listener " + listener.name() + " cannot offer GSSAPI: " + e.getMessage()));
        }
    }

    private static Optional<Map<String, String>> options(ListenerSettings listener) {
        JaasEntry entry = listener.get(GSSAPI, SaslProperties.JAAS_CONFIG);
        return entry != null && entry.isFor(GSSAPI)
                ? Optional.of(entry.revealOptions())
                : JaasFile.kerberosOptions(lowerCaseName(listener) + "." + SECTION, SECTION);
    }

    private static String lowerCaseName(ListenerSettings listener) {
        return listener.name().toLowerCase(Locale.ROOT);
    }

    private static KerberosService of(ListenerSettings listener, Map<String, String> options) {
        String file = options.get("keyTab");
        String principal = options.get("principal");
        if (file == null || principal == null) {
            throw new IllegalArgumentException(
                    "its Krb5LoginModule entry needs keyTab=\"FILE\" and principal=\"SERVICE/HOST@REALM\"");
        }
        KerberosConf.check();
        KerberosKeytab keytab = KerberosKeytab.of(file, principal);
        keytab.check();
        KerberosService service = new KerberosService(
                keytab,
                listener.get(GSSAPI, SaslProperties.KERBEROS_RULES),
                KerberosConf.defaultRealm().orElse(keytab.principal().getRealm()));
        LOG.info(
                "Listener {} accepts tickets for {} with the keytab {}; the default realm is {}",
                listener.name(),
                keytab.principal(),
                keytab.file(),
                service.localRealm());
        String name = listener.get(GSSAPI, SaslProperties.KERBEROS_SERVICE);
        if (name != null && !name.equals(service.name())) {
            LOG.warn(
                    "{} is {}, but clients of listener {} must use {}, as in its principal",
                    listener.key(GSSAPI, SaslProperties.KERBEROS_SERVICE),
                    name,
                    listener.name(),
                    service.name());
        }
        return service;
    }

    /** Returns the first component of the principal. */
    String name() {
        return keytab.principal().getName().split("[/@]", 2)[0];
    }

    /** Returns the credentials for one login. The JDK adds to them, so logins do not share them. */
    Subject newSubject() {
        return new Subject(false, Set.of(keytab.principal()), Set.of(), Set.of(keytab.credential()));
    }

    /** Refuses a ticket that the JDK did not accept. Only the operator learns the keytab's path. */
    SaslStep.Failure refuse(TicketHeader ticket) {
        String why;
        try {
            keytab.check();
            why = mismatch(ticket, keytab.keys());
        } catch (KerberosException e) {
            return new SaslStep.Failure(
                    null, e.getMessage(), "Authentication failed: the broker cannot use its keytab; see its log");
        }
        return new SaslStep.Failure(null, why + " (keytab " + keytab.file() + ")", "Authentication failed: " + why);
    }

    private String mismatch(TicketHeader ticket, List<KerberosKeytab.Key> keys) {
        String own = keytab.principal().getName();
        if (!ticket.service().equalsIgnoreCase(own)) {
            return "the ticket is for " + ticket.service() + ", but the broker's principal is " + own
                    + "; check the client's sasl.kerberos.service.name and the host name that it dials";
        }
        List<KerberosKeytab.Key> ofVersion = keys.stream()
                .filter(key -> ticket.version() == 0 || key.version() == ticket.version())
                .toList();
        if (ofVersion.isEmpty()) {
            boolean isStale = keys.stream().anyMatch(key -> key.version() > ticket.version());
            return "the ticket needs key version " + ticket.version() + " of " + own + ", but the broker's keytab has "
                    + KerberosKeytab.versions(keys) + (isStale ? "; run kinit again" : "; add the new key to it");
        }
        if (ofVersion.stream().noneMatch(key -> key.type() == ticket.type())) {
            return "the ticket has the encryption type " + KerberosKeytab.typeName(ticket.type())
                    + ", but the broker's keytab has only " + KerberosKeytab.types(ofVersion) + " for " + own;
        }
        return "the broker's keytab cannot decrypt the ticket; its key version " + ticket.version() + " of " + own
                + " differs from the KDC's, or Java does not allow " + KerberosKeytab.typeName(ticket.type());
    }
}
