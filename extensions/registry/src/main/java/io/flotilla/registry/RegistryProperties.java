package io.flotilla.registry;

import io.flotilla.broker.config.properties.PropertyProvider;
import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.frame.HostPort;
import java.util.List;

/** The broker properties of the schema registry. */
public final class RegistryProperties implements PropertyProvider {
    private static final Section SECTION = new Section();

    public static final Property<HostPort> LISTENER = SECTION.parsed(
                    "schema.registry.listener", ValueType.STRING, "host:port", HostPort::parse)
            .emptyIsUnset()
            .doc("Where clients reach the [schema registry](../develop/schemas.md). Unset: the registry is off.");

    static final Property<String> CLIENT_LISTENER = SECTION.text("schema.registry.client.listener.name")
            .emptyIsUnset()
            .doc(
                    "The listener whose TLS and logins the registry uses. Unset: the one that demands most of its clients.");

    static final Property<Boolean> ALLOW_PLAINTEXT_LOGINS = SECTION.bool("schema.registry.allow.plaintext.logins")
            .byDefault("false")
            .doc("Whether passwords and tokens may arrive without TLS on other addresses than loopback.");

    static final Property<List<String>> ALLOWED_HOSTS = SECTION.parsed(
                    "schema.registry.allowed.hosts", ValueType.LIST, "host names", Parsers::items)
            .emptyIsUnset()
            .doc(
                    "Names under which browsers may reach the registry, besides IP addresses, `localhost` and the hosts of"
                            + " `schema.registry.listener` and `advertised.listeners`. On loopback without TLS, this holds for all clients.");

    static final Property<Integer> REPLICATION_FACTOR = SECTION.integer("schema.registry.replication.factor")
            .range(1, Short.MAX_VALUE)
            .byDefault("3")
            .doc("The replicas of `_schemas` when the registry creates it. A smaller cluster gets one on each broker.");

    static final Property<Integer> TIMEOUT_MS = SECTION.integer("schema.registry.request.timeout.ms")
            .range(100, 25_000)
            .byDefault("15000")
            .doc("How long a request waits for the leader of `_schemas`, in milliseconds.");

    static final Property<Integer> MAX_BODY_BYTES = SECTION.integer("schema.registry.max.request.bytes")
            .range(1 << 10, 4 << 20)
            .byDefault("1048576")
            .doc("The largest request body, and so the largest schema.");

    static final Property<Integer> MAX_DEPTH = SECTION.integer("schema.registry.max.depth")
            .range(1, 200)
            .byDefault("100")
            .doc("The deepest nesting in a schema.");

    static final Property<Integer> MAX_REFERENCES = SECTION.integer("schema.registry.max.references")
            .range(0, 2000)
            .byDefault("1000")
            .doc("How many schemas one may refer to, directly or not.");

    static final Property<Integer> MAX_SCHEMAS = SECTION.integer("schema.registry.max.schemas")
            .range(1, Integer.MAX_VALUE)
            .byDefault("200000")
            .doc(
                    "The most versions in all subjects, soft-deleted ones included; also the most configurations and modes.");

    static final Property<Long> MAX_TOTAL_BYTES = SECTION.longInteger("schema.registry.max.total.bytes")
            .range(1 << 10, Long.MAX_VALUE)
            .byDefault("134217728")
            .doc(
                    "The most heap for the text of all versions and configurations, in bytes, on each broker that serves the registry. Unless you set it, it falls while other memory pools need the heap.");

    static final Property<Integer> PARSER_THREADS = SECTION.integer("schema.registry.parser.threads")
            .range(1, 64)
            .byDefault("2")
            .doc("How many requests parse schemas at once. Clients take turns, with one request each.");

    static final Property<Integer> VALIDATION_THREADS = SECTION.integer("schema.registry.validation.threads")
            .range(1, 64)
            .byDefault("2")
            .doc(
                    "How many produced batches a broker decodes at once for `schema.validation.mode=payload`. Clients take turns.");

    static final Property<Integer> MAX_CONNECTIONS = SECTION.integer("schema.registry.max.connections")
            .range(1, 65_536)
            .byDefault("1024")
            .doc("The most open connections; one more closes the one that has been quiet for longest.");

    @Override
    public List<Property<?>> properties() {
        return SECTION.properties();
    }
}
