package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.Property;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The properties as one listener sees them: {@code listener.name.NAME.x} wins over {@code x}, and that over the default. As with
 * {@code BrokerConfig#get}, a property without a default is null while it is unset. Immutable.
 */
@NullMarked
public final class ListenerSettings {
    public static final String PREFIX = "listener.name.";

    private final String name;
    private final SecurityProtocol protocol;
    private final Map<String, Object> values;
    private final String prefix;

    /** Whether a property without the prefix applies too. */
    private final boolean inherits;

    public ListenerSettings(String name, SecurityProtocol protocol, Map<String, Object> values) {
        this(name, protocol, values, PREFIX + name.toLowerCase(Locale.ROOT) + ".", true);
    }

    /** Returns the settings of connections to another cluster. Only properties with the prefix count, so it gets no key of a listener. */
    public static ListenerSettings ofClient(
            String name, String prefix, SecurityProtocol protocol, Map<String, Object> values) {
        return new ListenerSettings(name, protocol, values, prefix, false);
    }

    private ListenerSettings(
            String name, SecurityProtocol protocol, Map<String, Object> values, String prefix, boolean inherits) {
        this.name = name;
        this.protocol = protocol;
        this.values = values;
        this.prefix = prefix;
        this.inherits = inherits;
    }

    /** Returns the listener's name, in capitals. */
    public String name() {
        return name;
    }

    public SecurityProtocol protocol() {
        return protocol;
    }

    /** Returns the value for this listener. */
    public <T> T get(Property<T> property) {
        return value(key(property), property);
    }

    /** Returns the value for one SASL mechanism of this listener: {@code listener.name.NAME.MECHANISM.x} wins over all others. */
    public <T> T get(String mechanism, Property<T> property) {
        return value(key(mechanism, property), property);
    }

    /** Returns the name under which {@link #get(Property)} finds the value, for messages. */
    public String key(Property<?> property) {
        String own = ownKey(property);
        return !inherits || values.containsKey(own) ? own : property.name();
    }

    /** Returns the name under which {@link #get(String, Property)} finds the value, for messages. */
    public String key(String mechanism, Property<?> property) {
        String own = prefix + mechanism.toLowerCase(Locale.ROOT) + "." + property.name();
        return values.containsKey(own) ? own : key(property);
    }

    /** Returns the name that sets a property for this listener alone. */
    public String ownKey(Property<?> property) {
        return prefix + property.name();
    }

    /** Whether the listener asks for client certificates. As in Kafka, a SASL_SSL listener ignores the broker-wide setting. */
    public TlsProperties.ClientAuth clientAuth() {
        boolean applies = protocol == SecurityProtocol.SSL
                || (protocol == SecurityProtocol.SASL_SSL && values.containsKey(ownKey(TlsProperties.CLIENT_AUTH)));
        return applies ? get(TlsProperties.CLIENT_AUTH) : TlsProperties.ClientAuth.NONE;
    }

    /** Returns the user name for a certificate, by {@code ssl.principal.mapping.rules}; nothing if no rule matches. */
    public Optional<String> principalName(X509Certificate certificate) {
        return get(TlsProperties.PRINCIPAL_MAPPING_RULES)
                .apply(certificate.getSubjectX500Principal().getName());
    }

    @SuppressWarnings("unchecked") // only values parsed by the property itself are stored under its names
    private <T> T value(String key, Property<T> property) {
        Object value = values.get(key);
        return value == null ? property.defaultValue() : (T) value;
    }
}
