package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import org.jspecify.annotations.NullMarked;

/** The settings of a Kafka consumer that a mirror link honors, apart from its address and security. */
@NullMarked
public final class ClientProperties {
    public static final Section SECTION = new Section();

    public static final Property<String> CLIENT_ID = SECTION.text("client.id")
            .emptyIsUnset()
            .byDefault("flotilla-mirror")
            .doc("The link's name in the source's quotas and logs.");

    public static final Property<Integer> REQUEST_TIMEOUT_MS = number("request.timeout.ms")
            .byDefault("15000")
            .doc("A request fails when no byte of its response arrives for this long. A fetch gets its wait on top.");

    public static final Property<Integer> SETUP_TIMEOUT_MS = number("socket.connection.setup.timeout.ms")
            .byDefault("10000")
            .doc(
                    "The limit for each step of a new connection, such as a login request. TCP gets at most 5 s to connect.");

    public static final Property<Integer> FETCH_MAX_BYTES = number("fetch.max.bytes")
            .byDefault("8388608")
            .doc("The most that one fetch asks for; above 64 MiB it counts as 64 MiB. A larger batch is still copied.");

    public static final Property<Integer> PARTITION_FETCH_BYTES = number("max.partition.fetch.bytes")
            .doc("The most that one fetch asks of a partition. Unset: 1 MiB, or more while few partitions are behind.");

    public static final Property<Integer> FETCH_MIN_BYTES = number("fetch.min.bytes")
            .byDefault("1")
            .doc(
                    "How much the source collects before it answers a link that has caught up. More saves requests, and adds lag.");

    public static final Property<Integer> FETCH_MAX_WAIT_MS = number("fetch.max.wait.ms")
            .byDefault("500")
            .doc("How long the source may hold a fetch. It gets at least 5 s for records that it is known to have.");

    public static final Property<Long> METADATA_MAX_AGE_MS = longNumber("metadata.max.age.ms")
            .byDefault("10000")
            .doc("How often each broker looks up the source's leaders while no fetch fails.");

    public static final Property<Long> RECONNECT_BACKOFF_MS = longNumber("reconnect.backoff.ms")
            .byDefault("100")
            .doc("The pause after a connection has failed. It doubles with each further failure.");

    public static final Property<Long> RECONNECT_BACKOFF_MAX_MS =
            longNumber("reconnect.backoff.max.ms").byDefault("3000").doc("The longest pause between connections.");

    public static final Property<Long> RETRY_BACKOFF_MS = longNumber("retry.backoff.ms")
            .byDefault("50")
            .doc("A partition's pause after an error. It doubles with each further error.");

    public static final Property<Long> RETRY_BACKOFF_MAX_MS =
            longNumber("retry.backoff.max.ms").byDefault("1000").doc("A partition's longest pause.");

    private ClientProperties() {}

    private static Property.Draft<Integer> number(String name) {
        return SECTION.integer(name).range(0, Integer.MAX_VALUE).emptyIsUnset();
    }

    private static Property.Draft<Long> longNumber(String name) {
        return SECTION.longInteger(name).range(0, Long.MAX_VALUE).emptyIsUnset();
    }
}
