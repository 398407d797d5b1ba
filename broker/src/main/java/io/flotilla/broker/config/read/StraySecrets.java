package io.flotilla.broker.config.read;

import io.flotilla.broker.config.read.PropertyFile.Entry;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds secrets that ended up where an error would quote them. A key or password that runs over several lines without backslashes
 * turns into names of properties, and a key pasted into the wrong property into a value. Takes the entries in order; not thread-safe.
 */
@NullMarked
public final class StraySecrets {
    private static final Pattern PEM_MARKER = Pattern.compile("-----(BEGIN|END)");
    private static final Pattern BASE64_LINE = Pattern.compile("[A-Za-z0-9+/]{32,}");

    /** A key in Base64 without PEM's markers: a long run that starts like DER, JKS, JCEKS or an encoded PEM file. */
    private static final Pattern ENCODED_KEY =
            Pattern.compile("^\\W?(M[A-I]|/u3\\+7Q|zs7Ozg|LS0tLS1)[A-Za-z0-9+/]{56}[^.]*$");

    /** The secret that the entries since may continue. */
    private @Nullable String secret;

    private boolean reported;

    /**
     * Reports a known property whose value is a key, and returns whether it did.
     *
     * @param quoted whether errors quote this property's value
     */
    public boolean reportsValue(Entry entry, boolean quoted, ConfigDraft draft) {
        Optional<String> problem = quoted ? misplacedKey(entry.value()) : Optional.empty();
        problem.ifPresent(what -> draft.problem(entry, what));
        reported = problem.isPresent();
        secret = reported || !quoted ? entry.name() : null;
        return reported;
    }

    /** Reports an unknown property whose name may be part of a secret, once for each secret, and returns whether it is one. */
    public boolean reportsName(Entry entry, ConfigDraft draft) {
        if (!isStray(entry)) {
            return false;
        }
        if (!reported) {
            draft.problems.add(entry.origin() + ": this line is no property, and may be part of "
                    + (secret == null ? "a key" : secret)
                    + "; in a value of several lines, end each line but the last with a backslash");
        }
        secret = secret == null ? "a key" : secret;
        reported = true;
        return true;
    }

    /** Returns the problem, without the text, if a value that is no secret holds a key or certificate. */
    public static Optional<String> misplacedKey(String value) {
        return isKey(value)
                ? Optional.of("the value is the content of a key or certificate file; PEM text belongs in"
                        + " ssl.keystore.key, ssl.keystore.certificate.chain or ssl.truststore.certificates")
                : Optional.empty();
    }

    private static boolean isKey(String value) {
        return PEM_MARKER.matcher(value).find() || ENCODED_KEY.matcher(value).find();
    }

    private boolean isStray(Entry entry) {
        String name = entry.name();
        if (PEM_MARKER.matcher(name).find() || BASE64_LINE.matcher(name).find()) {
            return true;
        }
        boolean hasValue = !entry.value().isBlank();
        boolean looksLikePropertyOrComment = hasValue && name.matches(".*\\..*|(KAFKA|FLOTILLA)_\\w+|;.*|//");
        return secret != null && !looksLikePropertyOrComment;
    }
}
