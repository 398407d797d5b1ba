package io.flotilla.broker.security;

/**
 * The identity behind a request, written as in Kafka: {@code User:alice}. Clients choose names, so escape them in logs.
 *
 * @param type {@code User} for every client
 * @param name any text
 */
public record Principal(String type, String name) {
    private static final String USER = "User";

    /** A client that has not authenticated. */
    public static final Principal ANONYMOUS = user("ANONYMOUS");

    /** A broker of this cluster, which may do everything. No client can have this principal, because its type is not {@code User}. */
    public static final Principal BROKER = new Principal("Broker", "cluster");

    /** Returns the principal of an authenticated client. */
    public static Principal user(String name) {
        return new Principal(USER, name);
    }

    /**
     * Parses {@code type:name}.
     *
     * @throws IllegalArgumentException if the text has no colon
     */
    public static Principal parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException(
                    "Could not parse principal from `" + text + "`: write its type and name, as in User:alice");
        }
        return new Principal(text.substring(0, colon), text.substring(colon + 1));
    }

    @Override
    public String toString() {
        return type + ":" + name;
    }
}
