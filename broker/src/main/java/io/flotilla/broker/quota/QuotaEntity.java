package io.flotilla.broker.quota;

import io.flotilla.broker.security.IpAddress;
import io.flotilla.wire.text.ControlCharacters;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whom a quota applies to: a user, a client id, both, or an IP address. Each name is null if the entity does not have that type, and
 * {@link #DEFAULT} for the type's default.
 */
public record QuotaEntity(
        @Nullable String user,
        @Nullable String clientId,
        @Nullable String ip) implements Comparable<QuotaEntity> {
    /** The name of a default entity. Users cannot give an entity an empty name. */
    public static final String DEFAULT = "";

    public static final String USER = "user";
    public static final String CLIENT_ID = "client-id";
    public static final String IP = "ip";
    public static final List<String> TYPES = List.of(USER, CLIENT_ID, IP);

    private static final Comparator<String> NAMES = Comparator.nullsFirst(Comparator.naturalOrder());
    private static final Comparator<QuotaEntity> ORDER = Comparator.comparing(QuotaEntity::user, NAMES)
            .thenComparing(QuotaEntity::clientId, NAMES)
            .thenComparing(QuotaEntity::ip, NAMES);

    /**
     * Returns the entity with these names by type.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static QuotaEntity of(Map<String, String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("A quota entity needs a user, a client-id, both, or an ip");
        }
        for (String type : names.keySet()) {
            if (!TYPES.contains(type)) {
                throw new IllegalArgumentException("Unknown entity type '" + type + "'; the types are " + TYPES);
            }
        }
        String ip = names.get(IP);
        if (ip == null) {
            return new QuotaEntity(names.get(USER), names.get(CLIENT_ID), null);
        }
        if (names.size() > 1) {
            throw new IllegalArgumentException("An ip entity cannot be combined with a user or client-id");
        }
        return new QuotaEntity(null, null, ip.equals(DEFAULT) ? DEFAULT : canonicalIp(ip));
    }

    /**
     * Returns an address as connections report it. Never looks up a name.
     *
     * @throws IllegalArgumentException if the text is not an IP address
     */
    public static String canonicalIp(String text) {
        IpAddress address = IpAddress.parse(text);
        if (address == null) {
            throw new IllegalArgumentException("'" + text + "' is not a valid IP address; host names are not accepted");
        }
        return address.toString();
    }

    /** Returns the names by type. */
    public SortedMap<String, String> names() {
        SortedMap<String, String> names = new TreeMap<>(Comparator.reverseOrder());
        if (user != null) {
            names.put(USER, user);
        }
        if (clientId != null) {
            names.put(CLIENT_ID, clientId);
        }
        if (ip != null) {
            names.put(IP, ip);
        }
        return names;
    }

    @Override
    public int compareTo(QuotaEntity other) {
        return ORDER.compare(this, other);
    }

    /** Returns text such as {@code user=alice client-id=<default>}, without control characters. */
    @Override
    public String toString() {
        return ControlCharacters.hide(names().entrySet().stream()
                .map(name -> name.getKey() + "=" + (name.getValue().equals(DEFAULT) ? "<default>" : name.getValue()))
                .collect(Collectors.joining(" ")));
    }
}
