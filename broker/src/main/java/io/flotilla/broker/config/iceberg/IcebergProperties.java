package io.flotilla.broker.config.iceberg;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The broker properties of Iceberg topics. */
public final class IcebergProperties {
    public static final String CATALOG_PREFIX = "iceberg.catalog.";

    private static final String URL_FORM = "an http or https URL without a user or query";

    /** The client's properties that are known to hold no secret. All others are hidden. */
    private static final Set<String> VISIBLE = Set.of(
            "warehouse",
            "prefix",
            "scope",
            "header.X-Iceberg-Access-Delegation",
            "io-impl",
            "rest.auth.type",
            "rest.sigv4-enabled",
            "rest.signing-name",
            "rest.signing-region",
            "client.region",
            "s3.path-style-access",
            "s3.sse.type");

    public static final Section SECTION = new Section();

    public static final Property<String> CATALOG_URI = SECTION.parsed(
                    CATALOG_PREFIX + "uri", ValueType.STRING, URL_FORM, IcebergProperties::uri)
            .emptyIsUnset()
            .doc(
                    "The Iceberg REST catalog, the same on every broker. Unset: no topic can have a table. Other properties under"
                            + " `iceberg.catalog.` go to Iceberg's client without that prefix, and count as secrets unless known to be none.");

    public static final Property<String> NAMESPACE = IcebergTopic.dottedName("iceberg.namespace", false)
            .byDefault("flotilla")
            .in(SECTION)
            .doc("The namespace of tables whose `iceberg.table` names none, the same on every broker.");

    public static final Property<Long> COMMIT_INTERVAL_MS = SECTION.longInteger("iceberg.commit.interval.ms")
            .range(100, 86_400_000)
            .byDefault("60000")
            .doc("How often a table gets new rows, in milliseconds. A shorter interval makes more and smaller files.");

    public static final Property<Integer> THREADS = SECTION.integer("iceberg.threads")
            .range(1, 256)
            .byDefault("2")
            .doc("Threads that write the tables' data files.");

    private IcebergProperties() {}

    /** Returns the property that passes through to Iceberg's client under this name, or null if the name lacks the prefix. */
    public static @Nullable Property<?> find(String name) {
        if (!name.startsWith(CATALOG_PREFIX) || name.equals(CATALOG_PREFIX)) {
            return null;
        }
        Property.Draft<?> draft = isSecret(name.substring(CATALOG_PREFIX.length()))
                ? Property.secret(name)
                : Property.text(name).emptyIsUnset();
        return draft.doc("Goes to Iceberg's client.");
    }

    /** Picks the properties of Iceberg's client from a broker's, and removes their prefix. The result holds secrets. */
    public static SortedMap<String, String> catalog(Map<String, String> broker) {
        SortedMap<String, String> client = new TreeMap<>();
        broker.forEach((name, value) -> {
            if (name.startsWith(CATALOG_PREFIX) && !value.isEmpty()) {
                client.put(name.substring(CATALOG_PREFIX.length()), value);
            }
        });
        return client;
    }

    /** Takes a name without the prefix. */
    static boolean isSecret(String clientName) {
        return !clientName.equals("uri") && !VISIBLE.contains(clientName);
    }

    private static String uri(String text) {
        if (!text.matches("https?://[\\w.:\\[\\]-]+(/[^\\s?#@]*)?")) {
            // Without the text, which may hold a password.
            throw new IllegalArgumentException("must be " + URL_FORM
                    + "; credentials belong in iceberg.catalog.credential or iceberg.catalog.token");
        }
        return text;
    }
}
