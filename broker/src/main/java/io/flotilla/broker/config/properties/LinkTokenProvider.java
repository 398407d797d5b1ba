package io.flotilla.broker.config.properties;

import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Gets the OAuth tokens of mirror links. Package {@code oauth} provides it through {@link java.util.ServiceLoader}, because it
 * belongs to a higher layer than the properties that it checks. Thread-safe.
 */
@NullMarked
public interface LinkTokenProvider {
    /**
     * Returns the current token of a login, without contacting its issuer yet. Equal logins share a token. The supplier may block, and
     * fails with a message for the operator. No message quotes a secret.
     *
     * @param properties as for Kafka's Java client
     * @throws IllegalArgumentException if a property or option is wrong
     */
    Supplier<String> tokens(Map<String, String> properties, Map<String, String> jaasOptions);
}
