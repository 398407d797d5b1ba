package io.flotilla.broker.config;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.ConnectionLimitProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.config.read.KafkaSettings;
import io.flotilla.broker.config.read.NearestName;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.text.UrlSecrets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Looks up every broker setting that a user may write: Flotilla's own {@link BrokerProperties} first, then the settings of Kafka that
 * Flotilla accepts without effect or refuses as unsafe. Thread-safe.
 */
@NullMarked
public final class BrokerSettings {
    /** The property behind a listener's prefix. Only SASL has properties for one mechanism. */
    private static final Pattern PREFIXED = Pattern.compile(
            "listener\\.name\\.[\\w-]+\\.(?:(?:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\\.(?=sasl|connections))?(.+)");

    private static final String HIDDEN = "[hidden]";

    private BrokerSettings() {}

    /** Returns the setting of this name, or null if neither Flotilla nor Kafka has it. */
    public static @Nullable Property<?> find(String name) {
        Property<?> own = BrokerProperties.all().get(name);
        if (own != null) {
            return own;
        }
        Property<?> ofClient = ofClient(name);
        if (ofClient != null) {
            return ofClient;
        }
        Property<?> ofListener = ConnectionLimitProperties.find(name);
        if (ofListener != null) {
            return ofListener;
        }
        KafkaSettings.Row row = KafkaSettings.find(name);
        Matcher prefixed = PREFIXED.matcher(name);
        if (prefixed.matches()) {
            String rest = prefixed.group(1);
            Property<?> general = BrokerProperties.all().get(rest);
            if (general != null && general.perListener()) {
                return general.prefixed(name);
            }
            if (general == null && (rest.startsWith("ssl.") || rest.startsWith("sasl."))) {
                row = KafkaSettings.find(rest);
            }
        }
        return row == null ? null : row.toProperty(name);
    }

    /** The properties of the broker's own clients, which have no fixed names. */
    private static @Nullable Property<?> ofClient(String name) {
        Property<?> ofLink = MirrorLinkProperties.find(name);
        return ofLink != null ? ofLink : IcebergProperties.find(name);
    }

    /** Returns the settings that DescribeConfigs lists, by name. */
    public static SortedMap<String, Property<?>> described() {
        return Described.BY_NAME;
    }

    /**
     * Whether AlterConfigs accepts the setting: Flotilla or Kafka can change it while brokers run. It never accepts a listener's security
     * settings, with which a client could make the broker open a file or URL, or store a secret in the metadata.
     */
    public static boolean isAlterable(Property<?> property) {
        if (property.perListener() || property.type() == ValueType.PASSWORD) {
            return false;
        }
        if (property.dynamic()) {
            return true;
        }
        KafkaSettings.Row row = KafkaSettings.find(property.name());
        return row != null && row.dynamic();
    }

    /** Returns the properties that differ from the built-in defaults, each {@linkplain #printable(String, String) without secrets}. */
    public static SortedMap<String, String> printable(BrokerConfig config) {
        SortedMap<String, String> settings = new TreeMap<>(config.derivedDefaults());
        settings.putAll(config.shown());
        settings.replaceAll(BrokerSettings::printable);
        return settings;
    }

    /**
     * Returns a property's value for a log or a bug report. It hides passwords, the user and query of a URL, and settings that only
     * Kafka has: nothing here knows which of those are secret.
     */
    public static String printable(String name, String text) {
        Matcher prefixed = PREFIXED.matcher(name);
        Property<?> own = BrokerProperties.all().get(prefixed.matches() ? prefixed.group(1) : name);
        if (own == null) {
            own = ofClient(name);
        }
        if (own == null || own.type() == ValueType.PASSWORD) {
            return HIDDEN;
        }
        return UrlSecrets.hide(text);
    }

    /** Returns the known name that is nearest to a misspelled one, or null if none is near. */
    public static @Nullable String nearest(String name) {
        SortedSet<String> names = new TreeSet<>(BrokerProperties.all().keySet());
        KafkaSettings.rows().values().stream().filter(row -> !row.isPattern()).forEach(row -> names.add(row.name()));
        return NearestName.of(name, names);
    }

    /** A holder, so that only a broker that is asked builds the table. */
    private static final class Described {
        static final SortedMap<String, Property<?>> BY_NAME = build();

        private static SortedMap<String, Property<?>> build() {
            SortedMap<String, Property<?>> byName = new TreeMap<>(BrokerProperties.all());
            KafkaSettings.rows().values().stream()
                    .filter(row -> !row.internal())
                    .forEach(row -> byName.computeIfAbsent(row.name(), row::toProperty));
            return Collections.unmodifiableSortedMap(byName);
        }
    }
}
