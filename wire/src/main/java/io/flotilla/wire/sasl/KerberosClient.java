package io.flotilla.wire.sasl;

import com.sun.security.auth.module.Krb5LoginModule;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one GSSAPI login (RFC 4752). Every login gets new tickets, so there are none to renew. Methods block on files,
 * DNS and the KDC, and throw {@link KerberosException}. One thread at a time.
 */
public final class KerberosClient {
    /** The KDC's error codes, from RFC 4120. */
    private static final int CLIENT_UNKNOWN = 6;

    private static final int SERVER_UNKNOWN = 7;
    private static final int NO_COMMON_TYPE = 14;
    private static final int PREAUTHENTICATION_FAILED = 24;
    private static final int BAD_INTEGRITY = 31;

    private final KerberosLogin login;
    private final String host;
    private final Subject subject = new Subject();
    private @Nullable SaslClient sasl;

    /** Takes the name by which the client knows the broker. Does not block. */
    public KerberosClient(KerberosLogin login, String host) {
        this.login = login;
        this.host = host;
    }

    /** Gets a ticket for the broker, and returns the first token. */
    public byte[] first() {
        KerberosConf.check();
        logIn();
        sasl = asSubject(() -> Sasl.createSaslClient(
                new String[] {KerberosLogin.MECHANISM},
                null,
                login.service(),
                host,
                Map.of(Sasl.SERVER_AUTH, "true"),
                null));
        return answer(new byte[0]);
    }

    /** Returns the answer to the broker's token, which may be empty and must be sent. */
    public byte[] answer(byte[] challenge) {
        return asSubject(() ->
                Objects.requireNonNullElse(Objects.requireNonNull(sasl).evaluateChallenge(challenge), new byte[0]));
    }

    /** Whether the broker has proved who it is, and the latest answer is the last. */
    public boolean isComplete() {
        return sasl != null && sasl.isComplete();
    }

    private void logIn() {
        Map<String, String> options = new HashMap<>(Map.of("doNotPrompt", "true"));
        options.put("principal", login.principal());
        if (login.usesTicketCache()) {
            options.put("useTicketCache", "true");
            options.put("ticketCache", login.ticketCache());
        }
        if (login.keytab() != null) {
            options.put("useKeyTab", "true");
            options.put("keyTab", login.keytab());
        }
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(subject, null, new HashMap<>(), options);
        try {
            module.login();
            module.commit();
        } catch (LoginException | IllegalArgumentException e) {
            throw new KerberosException(explainLogin(e));
        }
    }

    private String explainLogin(Exception failure) {
        if (login.keytab() == null) {
            String cache = login.ticketCache() != null ? login.ticketCache() : System.getenv("KRB5CCNAME");
            return (cache == null ? "the default ticket cache" : "the ticket cache " + cache) + " has no valid ticket"
                    + (login.principal() == null ? "" : " of " + login.principal())
                    + "; run kinit. Java reads only caches of the type FILE";
        }
        KerberosKeytab keytab = KerberosKeytab.of(login.keytab(), login.user());
        keytab.check();
        int code = KerberosException.code(failure);
        if (code == PREAUTHENTICATION_FAILED
                || code == BAD_INTEGRITY
                || root(failure).toString().contains("Checksum failed")) {
            return "the keytab " + keytab.file() + " has key version " + KerberosKeytab.versions(keytab.keys()) + " of "
                    + keytab.principal() + ", but the KDC has another key; export the keytab again";
        }
        if (code == NO_COMMON_TYPE || root(failure).toString().contains("Cannot find key")) {
            return "the KDC accepts no encryption type of the keytab " + keytab.file() + " ("
                    + KerberosKeytab.types(keytab.keys()) + "); export the keytab again";
        }
        return code == CLIENT_UNKNOWN ? "the KDC does not know the principal " + keytab.principal() : explain(failure);
    }

    private <T> T asSubject(Callable<T> action) {
        try {
            return Subject.callAs(subject, action);
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new KerberosException(explain(e));
        }
    }

    private String explain(Exception failure) {
        String service = login.service() + "/" + host;
        Throwable root = root(failure);
        String detail =
                Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
        return switch (KerberosException.code(failure)) {
            case SERVER_UNKNOWN ->
                "the KDC does not know the principal " + service + "; check sasl.kerberos.service.name, and that the"
                        + " bootstrap and advertised addresses use the host names of the brokers' principals";
            case NO_COMMON_TYPE ->
                "the KDC has no key for " + service + " of an encryption type that " + KerberosConf.file() + " allows";
            case KerberosException.CLOCK_SKEW, KerberosException.TICKET_NOT_YET_VALID ->
                "the clocks of this machine and the KDC differ too much; synchronize them";
            case KerberosException.TICKET_EXPIRED -> "the ticket has expired; run kinit, and check the clock";
            default ->
                (root.getClass().getName().startsWith("java.net.") || detail.contains("locate KDC")
                                ? "cannot reach the KDC (" + detail + ")"
                                : "Kerberos failed (" + detail + ")")
                        + "; check the realm and " + KerberosConf.file();
        };
    }

    private static Throwable root(Throwable failure) {
        return failure.getCause() == null ? failure : root(failure.getCause());
    }
}
