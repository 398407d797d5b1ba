package io.flotilla.wire.sasl;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a Kerberos client finds its credentials. With both sources, it tries the ticket cache first. Immutable.
 *
 * @param service the first component of the brokers' principals
 * @param principal null for that of the ticket cache
 * @param keytab a file; null for none
 * @param ticketCache a file; null for the default cache
 */
public record KerberosLogin(
        String service,
        @Nullable String principal,
        @Nullable String keytab,
        boolean usesTicketCache,
        @Nullable String ticketCache) {
    public static final String MECHANISM = "GSSAPI";

    /**
     * Reads the options of a JAAS entry for {@code Krb5LoginModule}, and opens no file.
     *
     * @param service the value of {@code sasl.kerberos.service.name}; null for the option {@code serviceName}, or else {@code kafka}
     * @throws KerberosException if the options name no credentials
     */
    public static KerberosLogin of(Map<String, String> options, @Nullable String service) {
        String keytab = options.get("keyTab");
        boolean usesKeytab = Boolean.parseBoolean(options.get("useKeyTab"));
        boolean usesTicketCache = Boolean.parseBoolean(options.get("useTicketCache"));
        if (usesKeytab ? keytab == null || !options.containsKey("principal") : !usesTicketCache) {
            throw new KerberosException("Krb5LoginModule needs either useKeyTab=true keyTab=\"FILE\""
                    + " principal=\"NAME@REALM\", or useTicketCache=true");
        }
        return new KerberosLogin(
                Objects.requireNonNullElse(service, options.getOrDefault("serviceName", "kafka")),
                options.get("principal"),
                usesKeytab ? keytab : null,
                usesTicketCache,
                options.get("ticketCache"));
    }

    /** Returns who logs in, for messages. */
    public String user() {
        return Objects.requireNonNullElse(principal, "the ticket cache's principal");
    }
}
