package io.flotilla.wire.sasl;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.security.auth.kerberos.KerberosPrincipal;

/** The {@code krb5.conf} of this JVM, which the JDK reads once. Thread-safe; may block. */
public final class KerberosConf {
    private static final String PROPERTY = "java.security.krb5.conf";

    private KerberosConf() {}

    /** Returns the file's name, for messages. */
    public static String file() {
        return System.getProperty(PROPERTY, "/etc/krb5.conf");
    }

    /** Throws {@link KerberosException} if the JVM was given a file that it cannot read, which the JDK would take for an empty one. */
    public static void check() {
        if (System.getProperty(PROPERTY) != null && !Files.isReadable(Path.of(file()))) {
            throw new KerberosException(
                    file() + " does not exist or is not readable; correct KRB5_CONFIG or -D" + PROPERTY);
        }
    }

    public static Optional<String> defaultRealm() {
        try {
            return Optional.of(new KerberosPrincipal("any").getRealm());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Parses a principal, by default in the default realm; throws {@link KerberosException}. */
    public static KerberosPrincipal principal(String name) {
        try {
            return new KerberosPrincipal(name);
        } catch (IllegalArgumentException e) {
            throw new KerberosException("'" + name + "' is not a principal with a realm; write NAME@REALM or"
                    + " SERVICE/HOST@REALM, and check " + file());
        }
    }
}
