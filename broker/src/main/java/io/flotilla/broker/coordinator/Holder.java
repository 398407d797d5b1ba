package io.flotilla.broker.coordinator;

import io.flotilla.broker.security.Principal;
import io.flotilla.wire.text.ControlCharacters;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The groups or transactional ids of one principal that have similar names, as the runs of one job do.
 *
 * @param principal null for stored state that no client has used since this broker loaded it; the log does not name principals
 * @param pattern an id, or a prefix followed by {@code *}; safe to print
 */
@NullMarked
public record Holder(@Nullable Principal principal, String pattern) {
    private static final int MAX_PREFIX_LENGTH = 48;
    private static final String SEPARATORS = "-_.:/";

    /** Cuts the id before its first decimal or hexadecimal number. */
    public static Holder of(@Nullable Principal principal, String id) {
        int end = 0;
        while (end < Math.min(id.length(), MAX_PREFIX_LENGTH)
                && (Character.isLetter(id.charAt(end)) || SEPARATORS.indexOf(id.charAt(end)) >= 0)) {
            end++;
        }
        if (end == id.length()) {
            return new Holder(principal, id);
        }
        int hexStart = end;
        while (hexStart > 0 && Character.digit(id.charAt(hexStart - 1), 16) >= 0) {
            hexStart--;
        }
        boolean startsWord = hexStart == 0 || !Character.isLetter(id.charAt(hexStart - 1));
        return new Holder(principal, id.substring(0, startsWord ? hexStart : end) + "*");
    }

    @Override
    public String toString() {
        return pattern + (principal == null ? "" : " of " + ControlCharacters.hide(principal.toString()));
    }
}
