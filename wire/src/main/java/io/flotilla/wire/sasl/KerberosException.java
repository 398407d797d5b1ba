package io.flotilla.wire.sasl;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Kerberos login or setting that does not work. The message says what is wrong and what to do, and holds no key. */
public final class KerberosException extends RuntimeException {
    /** Error codes of RFC 4120. */
    public static final int TICKET_EXPIRED = 32;

    public static final int TICKET_NOT_YET_VALID = 33;
    public static final int REPLAY = 34;
    public static final int CLOCK_SKEW = 37;

    private static final long serialVersionUID = 1L;
    private static final Pattern CODE = Pattern.compile("\\((\\d{1,2})\\)");

    KerberosException(String message) {
        super(message, null, false, false);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns the Kerberos error code behind a failure of the JDK, which exports it only in its messages; 0 if there is none. */
    public static int code(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Matcher code = CODE.matcher(String.valueOf(cause.getMessage()));
            if (cause.getClass().getName().startsWith("sun.security.krb5.") && code.find()) {
                return Integer.parseInt(code.group(1));
            }
        }
        return 0;
    }
}
