package io.flotilla.broker.clients;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What tells one client from another. Clients choose most of it, so each name is clipped to {@link #MAX_LENGTH} characters.
 *
 * @param user the principal's name
 * @param address the IP address, without brackets or port
 * @param software empty if the client did not say, like {@code version}
 */
public record ClientNames(String user, String clientId, String address, String software, String version) {
    public static final int MAX_LENGTH = 255;

    public static ClientNames of(
            String user, @Nullable String clientId, String address, String software, String version) {
        return new ClientNames(
                clip(user),
                clientId == null ? "" : clip(clientId),
                address.startsWith("[") ? address.substring(1, address.length() - 1) : address,
                clip(software),
                clip(version));
    }

    /** Returns at most {@link #MAX_LENGTH} characters of a text. */
    public static String clip(String text) {
        if (text.length() <= MAX_LENGTH) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(MAX_LENGTH - 1)) ? MAX_LENGTH - 1 : MAX_LENGTH);
    }

    public boolean are(String otherUser, String otherClientId, String otherAddress) {
        return user.equals(otherUser) && clientId.equals(otherClientId) && address.equals(otherAddress);
    }

    /** Whether any name contains a text, which must be in lower case. */
    public boolean contain(String text) {
        return text.isEmpty()
                || Stream.of(user, clientId, address, software, version)
                        .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(text));
    }
}
