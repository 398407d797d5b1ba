package io.flotilla.broker.net.tls;

import org.jspecify.annotations.Nullable;

/**
 * The password of a store or a key.
 *
 * @param property where the user sets it, for messages
 * @param text null if the property is unset or empty
 */
public record StorePassword(String property, @Nullable String text) {
    boolean isSet() {
        return text != null;
    }

    /** Returns the empty password if none is set. */
    char[] characters() {
        return text == null ? new char[0] : text.toCharArray();
    }

    /** Says why the password opened nothing. */
    String failure() {
        if (text == null) {
            return "it needs a password; set " + property;
        }
        return text.chars().allMatch(c -> c >= ' ' && c <= '~')
                ? property + " is wrong"
                : property + " is wrong, or this JDK allows only ASCII characters in it";
    }

    @Override
    public String toString() {
        return property;
    }
}
